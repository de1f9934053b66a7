---
# Neither file may inherit `always` from here: reading takes an inherited tag for the user's choice of the whole role.
- name: Read the inventory
  ansible.builtin.import_tasks: ../../etcd_common/tasks/read_inventory.yml

- name: Resolve its host names
  ansible.builtin.include_tasks: ../../etcd_common/tasks/resolve.yml
  when: _etcd_inventory.unresolved is defined
  tags: [always, etcd_assert]
