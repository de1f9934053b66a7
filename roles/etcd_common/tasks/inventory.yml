---
- name: Read the inventory
  ansible.builtin.import_tasks: read_inventory.yml
  tags: [always, etcd_assert]

- name: Resolve its host names
  ansible.builtin.include_tasks:
    file: resolve.yml
    apply:
      tags: [always, etcd_assert]
  when: _etcd_inventory.unresolved is defined
  tags: [always, etcd_assert]
