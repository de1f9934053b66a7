---
# Hosts that cannot be asked are reported by the next task that needs them. The others may know their addresses.
- name: Ask the host
  quorum.etcd.etcd_resolve: &question
    names: "{{ _etcd_inventory.unresolved.names }}"
    password: "{{ _etcd_inventory.unresolved.password is defined }}"
  no_log: true  # The result may have root's password.
  ignore_unreachable: true
  ignore_errors: true
  register: _etcd_looked_up  # noqa: var-naming[no-role-prefix]
  tags: [always, etcd_assert]

# A loop on one host, because with run_once an unreachable host would end the run for all.
- name: Ask the members not in this run
  quorum.etcd.etcd_resolve: *question
  no_log: true  # The results may have root's password.
  loop: "{{ _etcd_inventory.unresolved.hosts | reject('in', ansible_play_batch) if inventory_hostname == ansible_play_batch[0] else [] }}"
  delegate_to: "{{ item }}"
  ignore_unreachable: true
  ignore_errors: true
  any_errors_fatal: false
  register: _etcd_looked_up_outside  # noqa: var-naming[no-role-prefix]
  tags: [always, etcd_assert]

- name: Read the inventory with the answers
  ansible.builtin.import_tasks: ../../etcd_common/tasks/read_inventory.yml
  vars:
    _etcd_resolved:
      asked: "{{ _etcd_inventory.unresolved }}"
      results: >-
        {{ ansible_play_batch | zip(ansible_play_batch | map('extract', hostvars) | map(attribute='_etcd_looked_up.etcd', default={})) | list
        + _etcd_outside | map(attribute='item') | zip(_etcd_outside | map(attribute='etcd', default={})) | list }}
    _etcd_host_passwords:
      hosts: "{{ ansible_play_batch + _etcd_outside | map(attribute='item') | list }}"
      passwords: >-
        {{ ansible_play_batch | map('extract', hostvars) | map(attribute='_etcd_looked_up.password', default='') | list
        + _etcd_outside | map(attribute='password', default='') | list }}
    _etcd_outside: "{{ _etcd_looked_up_outside.results | default([]) }}"
