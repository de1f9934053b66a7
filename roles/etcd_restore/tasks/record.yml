---
# From here on, etcd starts on no host until all of them have the restored data, or their previous data.
- name: Record the restore, and prevent etcd from starting
  quorum.etcd.etcd_conf:
    directories: "{{ _etcd_restore_plan.directories }}"
    files: "{{ _etcd_restore_this.files.stop }}"
    foreign_files: "{{ _etcd_foreign_files }}"
  when: inventory_hostname in _etcd_step.hosts
