---
- name: Refresh the applications that use the cluster
  ansible.builtin.include_role:
    name: quorum.etcd.etcd_consumers
    tasks_from: refresh.yml
    rolespec_validate: false
  when: inventory_hostname in _etcd_step.hosts
