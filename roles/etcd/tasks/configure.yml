---
- name: Write directories, configuration, unit, password file and environment
  quorum.etcd.etcd_conf:
    directories: "{{ _etcd_directories }}"
    config: >-
      {{ _etcd_member.configuration.config | combine({'initial-cluster-token': _etcd_this.token}, _etcd_first_start,
      _etcd_this.restriction.config if _etcd_restricts else {}, recursive=true) }}
    group: "{{ _etcd_member.configuration.group }}"
    files: "{{ _etcd_member.configuration.files | rejectattr('path', 'in', _etcd_this.keeps) | list + _etcd_deleted }}"
    foreign_files: "{{ _etcd_this.foreign_files }}"
    root_password: "{{ _etcd_parsed_root_password }}"
    etcd_binary: "{{ _etcd_member.configuration.etcd_binary }}"
    translate: "{{ _etcd_member.configuration.translate }}"
    restarts_follow: "{{ _etcd_member.configuration.restarts_follow }}"
    version: "{{ _etcd_this.version | default(omit, true) }}"
  when: inventory_hostname in _etcd_step.hosts
  register: _etcd_conf
