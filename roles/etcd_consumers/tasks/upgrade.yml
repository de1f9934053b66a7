---
# For role etcd_upgrade, which needs only their versions.
- name: Plan the endpoints
  ansible.builtin.import_tasks: plan.yml

- name: Inspect the consumers
  ansible.builtin.import_tasks: inspect.yml
