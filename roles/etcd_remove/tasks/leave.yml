---
- name: Leave the cluster
  ansible.builtin.import_tasks: ../../etcd_common/tasks/leave.yml
  vars:
    _etcd_leaving: "{{ _etcd_remove_plan.leaving }}"
  tags: [etcd_leave]
