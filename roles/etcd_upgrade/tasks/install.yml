---
- name: Unpack the release on all hosts
  ansible.builtin.include_role:
    name: quorum.etcd.etcd_common
    tasks_from: install_archive.yml
    rolespec_validate: false
  vars:
    _etcd_release_version: "{{ _etcd_upgrade_this.to }}"
    _etcd_release_state: staged
  when: inventory_hostname in _etcd_step.hosts
