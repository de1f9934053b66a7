---
- name: Keep applications connected while the port changes
  ansible.builtin.include_role:
    name: quorum.etcd.etcd_consumers
    tasks_from: move.yml
    rolespec_validate: false
  vars:
    _etcd_ending_urls: "{{ _etcd_this.ending_urls }}"
  when: inventory_hostname in _etcd_step.hosts
