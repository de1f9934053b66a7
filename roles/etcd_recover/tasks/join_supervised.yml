---
# One after the other, because a cluster may have only one learner.
- name: Let the members of another tool join
  ansible.builtin.include_tasks: join_one.yml
  loop: "{{ _etcd_step.hosts }}"
  loop_control:
    loop_var: _etcd_recover_joining
