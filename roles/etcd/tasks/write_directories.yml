---
- name: Write directories and environment
  quorum.etcd.etcd_conf:
    directories: "{{ _etcd_directories }}"
    files: "{{ _etcd_member.configuration.files }}"
    foreign_files: "{{ _etcd_this.foreign_files }}"
  when: inventory_hostname in _etcd_step.hosts
