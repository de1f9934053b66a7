---
# Before members leave, so that no application is left with members that do not exist. Role etcd_remove ends the run for all hosts if
# something fails here.
- name: Update the applications, and wait for them
  ansible.builtin.import_tasks: converge.yml
  vars:
    _etcd_consumers_observed: _etcd_asked
    _etcd_consumers_leaving: "{{ _etcd_remove_plan.leaving }}"
