---
# Before members restart with other client URLs. Applications get the new ones only at the end of the run.
- name: Query the cluster
  ansible.builtin.import_tasks: query.yml

- name: Keep an endpoint for each application
  ansible.builtin.import_tasks: converge.yml
  vars:
    _etcd_consumers_moving: "{{ _etcd_plan.hosts }}"
