---
# The loop of all roles: takes `_etcd_steps` in order. A step is the role's file with its name, or else the one in this directory.
# A step that plans again ends with this loop. Roles name this file by its path, so that `role_path` stays theirs.
# Set `_etcd_steps` on an import or a block: the variables of an include would also override those of the loops within it.
- name: Carry out the plan
  ansible.builtin.include_tasks: "{{ _etcd_own_step if _etcd_own_step is file else _etcd_shared_step }}"
  vars:
    _etcd_step: "{{ ansible_loop.allitems[ansible_loop.index0] }}"
    _etcd_own_step: "{{ role_path }}/tasks/{{ _etcd_step.name }}.yml"
    _etcd_shared_step: "{{ role_path | dirname }}/etcd_common/tasks/{{ _etcd_step.name }}.yml"
  loop: "{{ _etcd_steps }}"
  loop_control:
    extended: true
    # Another name at each depth, because Ansible warns about one that is in use.
    loop_var: "_etcd_{{ ansible_loop_var | default('item') }}"
    label: "{{ _etcd_step.name }}"
  # The steps do not inherit this, only the tags of the imports and blocks around it.
  tags: [always]
