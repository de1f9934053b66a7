---
- name: Write program, configuration, services and timers
  quorum.etcd.etcd_conf:
    directories: "{{ _etcd_backup_directories }}"
    files: "{{ _etcd_backup_files }}"
    units: [etcd-backup.timer, etcd-drill.timer]
    schedules:
      etcd_backup_schedule: "{{ _etcd_parsed_backup_schedule }}"
      etcd_drill_schedule: "{{ _etcd_parsed_drill_schedule }}"
