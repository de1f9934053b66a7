---
- name: Write directories, configuration, unit, password file, environment and key
  quorum.etcd.etcd_conf:
    root_password: "{{ _etcd_parsed_root_password }}"
  module_defaults:
    quorum.etcd.etcd_conf: "{{ _etcd_this.configuration }}"
  when: inventory_hostname in _etcd_step.hosts
  register: _etcd_written
