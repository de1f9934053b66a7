---
# Check mode has not installed them.
- name: Predict the copies to the destinations
  quorum.etcd.etcd_backup:
    state: taken
    copy_to: "{{ _etcd_parsed_backup_copy_to }}"
    credentials: "{{ _etcd_credentials | to_json(vault_to_text=true) | string }}"
    timeout: "{{ _etcd_parsed_backup_timeout }}"
  when: ansible_check_mode and _etcd_backup_checked is defined and _etcd_parsed_backup_copy_to is truthy

# On all members at once, as the timers do.
- name: Take a backup on one member
  quorum.etcd.etcd_backup:
    state: taken
  register: _etcd_backup_taken

- name: Report the backup
  ansible.builtin.debug:
    msg: "{{ _etcd_backup_taken.message }}"
