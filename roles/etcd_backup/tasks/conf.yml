---
- name: Write program, configuration, services and timers
  quorum.etcd.etcd_conf:
    directories: "{{ _etcd_backup_directories }}"
    files: "{{ _etcd_backup_files + ([_etcd_password_file] if inventory_hostname in _etcd_backup_checked.unmanaged else []) }}"
    root_password: "{{ _etcd_parsed_root_password if inventory_hostname in _etcd_backup_checked.unmanaged else omit }}"
    foreign_files: "{{ _etcd_foreign_files }}"
    reserved: "{{ _etcd_backup_reserved }}"
    units: [etcd-backup.timer, etcd-drill.timer]
    schedules:
      etcd_backup_schedule: "{{ _etcd_parsed_backup_schedule }}"
      etcd_drill_schedule: "{{ _etcd_parsed_drill_schedule }}"
