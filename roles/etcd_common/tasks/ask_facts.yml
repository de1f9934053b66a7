---
# One host asks all, also members outside of the run. A loop of setup itself would lose all facts if one host is down.
- name: Gather the facts that variables use
  ansible.builtin.include_tasks: ../../etcd_common/tasks/gather_facts.yml
  loop: "{{ _etcd_inventory.unresolved.hosts if inventory_hostname == ansible_play_batch[0] else [] }}"
  loop_control:
    loop_var: _etcd_asked_host
  tags: [always, etcd_assert]

- name: Read the inventory with the facts
  ansible.builtin.import_tasks: ../../etcd_common/tasks/read_inventory.yml

- name: Ask for addresses and root's password
  ansible.builtin.include_tasks: ../../etcd_common/tasks/resolve.yml
  when: _etcd_inventory.unresolved is defined
  tags: [always, etcd_assert]
