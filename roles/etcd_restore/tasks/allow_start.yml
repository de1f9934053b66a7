---
- name: Let etcd start again
  quorum.etcd.etcd_conf:
    directories: "{{ _etcd_restore_plan.directories }}"
    files: "{{ _etcd_restore_this.files.start }}"
    foreign_files: "{{ _etcd_foreign_files }}"
