---
- name: Set the inventory's root password
  quorum.etcd.etcd_auth:
    root_password: "{{ _etcd_parsed_root_password }}"
    previous_passwords: ["{{ _etcd_parsed_root_password_previous }}"]
    if_enabled: true
  run_once: true
