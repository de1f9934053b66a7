---
- name: Install the packages
  quorum.etcd.etcd_release:
    packages: "{{ _etcd_parsed_packages }}"
    version: "{{ _etcd_parsed_version | default(omit, true) }}"
    series: "{{ _etcd_this.series | default(omit) }}"
    new_cluster: "{{ _etcd_this.founds | default(false) }}"
    binary: "{{ _etcd_parsed_binary }}"
  environment: "{{ _etcd_proxy_env }}"
  when: inventory_hostname in _etcd_step.hosts
