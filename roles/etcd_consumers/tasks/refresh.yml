---
- name: Query the cluster
  ansible.builtin.import_tasks: query.yml

# Then another one has become the first.
- name: Query it from another member if that host cannot be reached
  ansible.builtin.include_tasks: query.yml
  when: inventory_hostname == _etcd_first and _etcd_consumers_cluster is skipped

- name: Update the applications
  ansible.builtin.import_tasks: converge.yml
