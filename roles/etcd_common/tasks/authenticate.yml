---
- name: Enable authentication, with users, roles and permissions
  quorum.etcd.etcd_auth:
    root_password: "{{ _etcd_authentication.root_password }}"
    previous_passwords: "{{ _etcd_authentication.previous_passwords }}"
    users: "{{ _etcd_authentication.users }}"
    roles: "{{ _etcd_authentication.roles }}"
    consumers: "{{ _etcd_authentication.consumers }}"
    exact: "{{ _etcd_authentication.exact }}"
    numbered_users: "{{ _etcd_authentication.numbered_users }}"
    record: "{{ _etcd_authentication.record }}"
    # Each user's password takes etcd some 50 ms to check or to set.
    timeout: "{{ _etcd_parsed_timeout | int + _etcd_parsed_users | length }}"
    predicted_new: "{{ _etcd_this.founds | default(false) }}"
  when: inventory_hostname == _etcd_delegate
  register: _etcd_authenticated  # noqa: var-naming[no-role-prefix]
  any_errors_fatal: true
