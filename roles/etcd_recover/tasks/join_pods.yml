---
# One after the other, because a cluster may have only one learner.
- name: Let the static pods join
  ansible.builtin.include_tasks: join_pod.yml
  loop: "{{ _etcd_step.hosts }}"
  loop_control:
    loop_var: _etcd_recover_joining
