---
- name: Enable authentication, with users, roles and permissions
  quorum.etcd.etcd_auth:
    # Each user's password takes etcd some 50 ms to check or to set.
    timeout: "{{ _etcd_parsed_timeout | int + _etcd_parsed_users | length }}"
    predicted_new: "{{ _etcd_this.founds | default(false) }}"
  module_defaults:
    quorum.etcd.etcd_auth: "{{ _etcd_connection | combine(_etcd_authentication) }}"
  when: inventory_hostname == _etcd_delegate
  register: _etcd_authenticated  # noqa: var-naming[no-role-prefix]
  any_errors_fatal: true
