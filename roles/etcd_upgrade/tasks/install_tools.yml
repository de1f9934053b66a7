---
- name: Unpack a release of the present series, for its etcdutl
  ansible.builtin.include_tasks: ../../etcd_common/tasks/install_archive.yml
  vars:
    _etcd_release_version: "{{ _etcd_upgrade_this.tools }}"
    _etcd_release_state: staged
  when: inventory_hostname in _etcd_step.hosts
