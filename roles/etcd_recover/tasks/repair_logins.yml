---
- name: Repair the logins
  quorum.etcd.etcd_auth:
    record: null
    # Each member checks each user's password.
    timeout: "{{ _etcd_parsed_timeout | int + 2 * _etcd_authentication.users | length }}"
    repair: true
  module_defaults:
    quorum.etcd.etcd_auth: "{{ _etcd_connection | combine(_etcd_authentication) }}"
  when: inventory_hostname in _etcd_step.hosts
  # The next pass reports what is left, and makes the other repairs.
  ignore_errors: true
  register: _etcd_recover_logins
