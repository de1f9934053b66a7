---
# Check mode has not installed them.
- name: Predict the copies to the destinations
  quorum.etcd.etcd_backup:
    state: taken
    copy_to: "{{ _etcd_parsed_backup_copy_to }}"
    credentials: "{{ _etcd_credentials | to_json(vault_to_text=true) | string }}"
    timeout: "{{ _etcd_parsed_backup_timeout }}"
  when: inventory_hostname in _etcd_step.hosts and _etcd_parsed_backup_copy_to is truthy
