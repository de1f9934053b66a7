---
- name: Unpack the programs for static pods
  ansible.builtin.import_tasks: install_archive.yml
  vars:
    _etcd_release_version: "{{ _etcd_step.release }}"
    _etcd_release_state: staged
