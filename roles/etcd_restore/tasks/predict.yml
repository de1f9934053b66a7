---
# The members still serve. No prediction ends the run: give_up.yml reports the failures of all hosts together. Each host checks its space
# and its tool before the snapshot is sent to any of them.
- name: Predict the restore
  quorum.etcd.etcd_snapshot:
    predicted: ["{{ _etcd_restore_verified }}", {actions: [stop]}, "{{ _etcd_restore_unpacked }}"]
    strict_check: true
  check_mode: true
  changed_when: false
  ignore_errors: true
  register: _etcd_restore_predicted
  when: _etcd_restore_this.restores

- name: Predict the rollback
  quorum.etcd.etcd_data:
    predicted: [{actions: [stop]}]
  check_mode: true
  changed_when: false
  ignore_errors: true
  register: _etcd_restore_returns
  when: _etcd_restore_this.returns

- name: Check what the hosts have predicted
  quorum.etcd.etcd_plan:
    state: restore_ready
    restore: "{{ _etcd_restore_all }}"
    read: {predicted: _etcd_restore_predicted, returned: _etcd_restore_returns}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_restore_plan

- name: Carry out that plan
  ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
