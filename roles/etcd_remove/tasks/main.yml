---
# The tasks of the steps keep their tags, so that only a run that selects them removes anything.
- name: Read the inventory
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: true
  vars:
    _etcd_removes: true

- name: Remove etcd members
  module_defaults:
    quorum.etcd.etcd_data: "{{ _etcd_member.options.data }}"
    quorum.etcd.etcd_info: "{{ _etcd_info_options }}"
    quorum.etcd.etcd_service: "{{ _etcd_service_options }}"
    quorum.etcd.etcd_snapshot: "{{ _etcd_slow_connection }}"
  block:
    - name: Check what is safe
      ansible.builtin.import_tasks: safeguard.yml
      tags: [always, etcd_safeguard]

    - name: Pause before the first change
      ansible.builtin.pause:
        seconds: 3
      when: _etcd_remove_plan.steps is truthy and not ansible_check_mode
      tags: [etcd_pause]

    - name: Carry out the plan
      ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
      vars:
        _etcd_steps: "{{ _etcd_remove_plan.steps }}"

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ _etcd_remove_plan.summary }}"
      # After a failure, not all of it is true.
      when: _etcd_remove_plan.summary is truthy and ansible_play_hosts | length == ansible_play_hosts_all | length
      run_once: true
      # --list-tags does not read included files.
      tags: [etcd_deregister, deregister, rm_metrics, etcd_snapshot, etcd_leave, etcd_svc, etcd_stop, etcd_data, etcd_pkg]
