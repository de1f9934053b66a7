---
- name: Apply the jobs, with the values of other members for files that a host has lost
  ansible.builtin.import_tasks: ../../etcd_common/tasks/apply_jobs.yml
  vars:
    _etcd_inherited: "{{ _etcd_backup_plan.replacements[inventory_hostname] | default({}) }}"
