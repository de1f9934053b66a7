---
- name: Record that the restore is complete
  quorum.etcd.etcd_conf:
    directories: "{{ _etcd_restore_plan.directories }}"
    files: "{{ _etcd_restore_this.files.end }}"
  when: inventory_hostname in _etcd_step.hosts
