---
- name: Inspect the cluster
  ansible.builtin.import_tasks: inspect_host.yml
  vars:
    _etcd_asks: true
