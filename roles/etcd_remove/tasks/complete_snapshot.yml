---
# No data is deleted unless all of this succeeds.
- name: Add the writes after the snapshot
  when: not ansible_check_mode
  any_errors_fatal: true
  tags: [always, etcd_snapshot]
  vars:
    _etcd_title: Check that the last snapshot has all writes
  block:
    - name: Read the logs of the stopped members
      quorum.etcd.etcd_info:
        cluster: false
        log: true
        writes_after: "{{ _etcd_remove_this.saved_through | default(omit, true) }}"
      when: inventory_hostname in _etcd_step.hosts
      register: _etcd_remove_logs

    - name: Find the writes after the snapshot
      quorum.etcd.etcd_plan:
        state: last_snapshot
        clusters: "{{ _etcd_inventory.clusters }}"
        read: {observed: _etcd_remove_logs, saved: _etcd_remove_saved}
      delegate_to: localhost
      connection: local
      become: false
      run_once: true
      register: _etcd_remove_last

    - name: Report where the last snapshot is
      ansible.builtin.debug:
        msg: "{{ _etcd_remove_last.report }}"
      run_once: true
      when: _etcd_remove_last.report is truthy

    - name: Carry out that plan
      ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
      vars:
        _etcd_steps: "{{ _etcd_remove_last.steps }}"
