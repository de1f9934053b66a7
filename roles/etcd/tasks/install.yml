---
- name: Install the packages
  quorum.etcd.etcd_release:
    packages: "{{ _etcd_parsed_packages }}"
    version: "{{ _etcd_parsed_version | default(omit, true) }}"
    binary: "{{ _etcd_parsed_binary }}"
  environment: "{{ _etcd_proxy_env }}"
  when: _etcd_parsed_install_method == 'package'

- name: Install the release archive
  ansible.builtin.include_tasks: install_archive.yml
  when: _etcd_parsed_install_method == 'archive'

- name: Inspect the host again
  quorum.etcd.etcd_info:
    read: {own: _etcd_inventory, options: {login_password: _etcd_parsed_root_password, timeout: _etcd_parsed_timeout}}
    cluster: false
  register: _etcd_info
