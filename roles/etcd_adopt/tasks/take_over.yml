---
- name: Take over the member
  when: inventory_hostname in _etcd_step.hosts
  block:
    - name: Save the old unit and its files
      quorum.etcd.etcd_service:
        state: takeover_prepared

    - name: Copy the certificates
      ansible.builtin.import_tasks: ../../etcd_common/tasks/copy_certificates.yml
      when: not ansible_check_mode

    # The data keeps its owner while the old process runs.
    - name: Write the configuration, and the new unit beside the old files
      quorum.etcd.etcd_conf:
        root_password: "{{ _etcd_parsed_root_password }}"
      module_defaults:
        quorum.etcd.etcd_conf: "{{ _etcd_adopt_plan.configurations[inventory_hostname] }}"

    # A single call, so that a member that does not serve gets its old unit back even if the controller has died.
    - name: Restart the member with the new unit, and wait until it serves
      quorum.etcd.etcd_service:
        state: taken_over
  rescue:
    - name: Put the old files back
      quorum.etcd.etcd_service:
        state: takeover_settled

    - name: Report why it was not taken over
      ansible.builtin.fail:
        # The message of a loop says only that an item has failed.
        msg: "{{ (ansible_failed_result.results | default([]) | select('failed') | first | default(ansible_failed_result)).msg | default('see above') }}"
