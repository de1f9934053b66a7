---
# The run has generated root's password without asking the hosts, because the cluster has no CA on this controller.
- name: Read the inventory with the password of the members
  ansible.builtin.import_tasks: ../../etcd_common/tasks/inventory.yml
  vars:
    _etcd_configures: true
    _etcd_has_members: true

- name: Inspect the host with that password
  ansible.builtin.import_tasks: inspect_host.yml

- name: Plan with that password
  ansible.builtin.import_tasks: plan.yml

- name: Carry out that plan
  ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
