---
- name: Keep applications connected while the port changes
  ansible.builtin.include_role:
    name: quorum.etcd.etcd_consumers
    tasks_from: move.yml
    rolespec_validate: false
  when: inventory_hostname in _etcd_step.hosts
