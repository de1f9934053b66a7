---
# A member that does not start is replaced in the next pass, and space is freed once all members serve. The fifth pass is the last one.
- name: Inspect again
  ansible.builtin.import_tasks: look.yml
  vars:
    _etcd_recover_last: "{{ _etcd_recover_all }}"

- name: Carry out that plan
  ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
