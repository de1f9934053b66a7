---
# On all members at once, as the timers do.
- name: Take a backup on one member
  quorum.etcd.etcd_backup:
    state: taken
    # For check mode, in which they were not installed.
    copy_to: "{{ _etcd_parsed_backup_copy_to if _etcd_backup_checked is defined else omit }}"
    credentials: "{{ _etcd_credentials_file.content | string }}"
    timeout: "{{ _etcd_parsed_backup_timeout }}"
  register: _etcd_backup_taken

- name: Report the backup
  ansible.builtin.debug:
    msg: "{{ _etcd_backup_taken.message }}"
