---
- name: Write directories, configuration, unit, password file and environment
  quorum.etcd.etcd_conf:
    directories: "{{ _etcd_directories }}"
    config: "{{ _etcd_member.configuration.config | combine(_etcd_initial, _etcd_this.restriction.config if _etcd_restricts else {}, recursive=true) }}"
    group: "{{ _etcd_member.configuration.group }}"
    files: "{{ _etcd_files + _etcd_forgotten }}"
    root_password: "{{ _etcd_parsed_root_password }}"
    etcd_binary: "{{ _etcd_member.configuration.etcd_binary }}"
    translate: "{{ _etcd_member.configuration.translate }}"
    restarts_follow: "{{ _etcd_member.configuration.restarts_follow }}"
    version: "{{ _etcd_info.etcd.version | default(_etcd_parsed_version, true) | default(omit, true) }}"
  register: _etcd_conf
