---
- name: Plan the updates, and carry them out
  ansible.builtin.import_tasks: converge.yml
  vars:
    _etcd_consumers_inspected: true
