---
# As a learner first, because a learner has no vote that the cluster could miss before it serves.
- name: Join the running cluster
  when: inventory_hostname in _etcd_step.hosts
  block:
    - name: Add the member to its cluster
      quorum.etcd.etcd_member:
        state: announced
      delegate_to: "{{ _etcd_join_delegate }}"
      vars: &delegated
        _etcd_host: "{{ _etcd_join_delegate }}"
      when: _etcd_this.joins.starts
      register: _etcd_announced

    - name: Run the member and wait until it serves
      quorum.etcd.etcd_service:
        state: started
        # Another member may have joined or left since the plan.
        initial_cluster: "{{ _etcd_announced.initial_cluster }}"
        serving_config: "{{ _etcd_this.serving_config }}"
        force: "{{ _etcd_this.forces_start }}"
      when: _etcd_this.joins.starts

    # While it is a learner, by which the next run knows that it has not finished joining.
    - name: Install its scheduled jobs
      ansible.builtin.import_tasks: ../../etcd_common/tasks/apply_jobs.yml
      vars:
        _etcd_inherited: "{{ _etcd_this.inherited }}"
      when: _etcd_this.inherited is mapping

    - name: Promote the member once it is in sync
      quorum.etcd.etcd_member:
        state: present
      delegate_to: "{{ _etcd_join_delegate }}"
      vars: *delegated
  rescue:
    # A member that has never started would block the next one. One that has started is kept, because it may vote.
    - name: Remove it again if it has never started
      quorum.etcd.etcd_member:
        state: withdrawn
      delegate_to: "{{ _etcd_join_delegate }}"
      when: not ansible_check_mode
      register: _etcd_withdrawn

    - name: Stop the removed member
      quorum.etcd.etcd_service:
        state: stopped
        enabled: false
        force: true
      when: _etcd_withdrawn.actions | default([]) | length > 0

    - name: Report why it could not join
      ansible.builtin.fail:
        msg: >-
          {{ inventory_hostname }} has not joined cluster {{ _etcd_parsed_cluster }}: {{ ansible_failed_result.msg | default('see above') }}.
          {{ 'It was removed from the member list again, and stopped.' if _etcd_withdrawn.actions | default([]) | length > 0
          else 'Its previous steps are kept.' }} The next run continues from there
