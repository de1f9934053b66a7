---
# For an inventory that only names hosts. What it does say about them counts more than what is found.
- name: Look for members
  quorum.etcd.etcd_adopt:
    state: inspected
    data_dir: "{{ hostvars[inventory_hostname].etcd_data | default(omit, true) }}"
  ignore_unreachable: true
  ignore_errors: true
  register: _etcd_instances  # noqa: var-naming[no-role-prefix]

- name: Describe the members of another installer
  quorum.etcd.etcd_adopt:
    state: found
    read: {observed: _etcd_instances}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_found  # noqa: var-naming[no-role-prefix]

# The defaults have the variables, because a loop would print a line for each. The task needs one of its own.
- name: Use that description in this run
  ansible.builtin.set_fact:
    _etcd_is_described: true  # noqa: var-naming[no-role-prefix]
  module_defaults:
    ansible.builtin.set_fact: >-
      {{ _etcd_found.variables[inventory_hostname] | default({}) | dict2items | rejectattr('key', 'in', hostvars[inventory_hostname]) | items2dict }}

- name: Report the members
  ansible.builtin.debug:
    msg: "{{ _etcd_found.report }}"
  run_once: true
  when: _etcd_found.report is truthy
