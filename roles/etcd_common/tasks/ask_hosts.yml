---
# A loop on one host, which also covers members outside of the run. The next reading names the hosts whose facts are still missing.
- name: Gather the facts that variables use
  ansible.builtin.setup:
  loop: "{{ _etcd_inventory.unresolved.hosts if inventory_hostname == ansible_play_batch[0] else [] }}"
  loop_control:
    loop_var: _etcd_asked_host
  delegate_to: "{{ _etcd_asked_host }}"
  delegate_facts: true
  when: _etcd_inventory.unresolved.facts is defined
  ignore_unreachable: true
  failed_when: false
  any_errors_fatal: false
  tags: [always, etcd_assert]

- name: Read the inventory with the facts
  ansible.builtin.include_tasks: ../../etcd_common/tasks/read_inventory.yml
  vars:
    _etcd_has_gathered: true
  when: _etcd_inventory.unresolved.facts is defined
  tags: [always, etcd_assert]

- name: Resolve its host names
  ansible.builtin.include_tasks: ../../etcd_common/tasks/resolve.yml
  vars:
    _etcd_has_gathered: true
  when: _etcd_inventory.unresolved is defined
  tags: [always, etcd_assert]
