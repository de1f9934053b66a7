---
# Neither file may inherit `always` from here: reading takes an inherited tag for the user's choice of the whole role.
- name: Read the inventory
  ansible.builtin.import_tasks: ../../etcd_common/tasks/read_inventory.yml

# In ansible-core 2.21, debug and set_fact with run_once give all hosts that have no facts yet the same dictionary. Whatever is
# gathered afterwards, also by the user's plays, would be that of one host.
- name: Keep the facts of the hosts apart
  ansible.builtin.set_fact:
    _etcd_has_own_facts: true  # noqa: var-naming[no-role-prefix]
  tags: [always, etcd_assert]

- name: Ask the hosts for what it leaves open
  ansible.builtin.include_tasks: ../../etcd_common/tasks/{{ 'ask_facts' if _etcd_inventory.unresolved.facts is defined else 'resolve' }}.yml
  vars:
    _etcd_has_gathered: true
  when: _etcd_inventory.unresolved is defined
  tags: [always, etcd_assert]
