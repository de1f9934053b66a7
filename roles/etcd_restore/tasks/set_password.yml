---
- name: Check whether authentication is on
  quorum.etcd.etcd_info:
  run_once: true
  register: _etcd_restore_asks

# If authentication is off, it stays off. Some releases of etcd list the members without a login.
- name: Set the inventory's root password
  quorum.etcd.etcd_auth:
    root_password: "{{ _etcd_parsed_root_password }}"
    previous_passwords: ["{{ _etcd_parsed_root_password_previous }}"]
  run_once: true
  when: (_etcd_restore_asks.etcd.cluster or {}).auth | default('') == 'on' or (_etcd_restore_asks.etcd.cluster_error or {}).kind | default('') == 'auth'
