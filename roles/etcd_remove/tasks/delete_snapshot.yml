---
- name: Delete the snapshot that lacks the last writes
  quorum.etcd.etcd_conf:
    files: ["{{ _etcd_remove_last.outdated[inventory_hostname] }}"]
    foreign_files: replace
  when: inventory_hostname in _etcd_step.hosts
  tags: [always, etcd_snapshot]
