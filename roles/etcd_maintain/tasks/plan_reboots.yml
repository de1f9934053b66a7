---
- name: Patch and reboot the hosts
  module_defaults:
    quorum.etcd.etcd_reboot: "{{ _etcd_service_options | combine(_etcd_maintain_work) }}"
  vars:
    _etcd_maintain_work:
      tasks: "{{ _etcd_parsed_maintain_tasks }}"
      tasks_after: "{{ _etcd_parsed_maintain_tasks_after }}"
      reboot_when: "{{ _etcd_parsed_reboot_when }}"
      reboot_timeout: "{{ _etcd_parsed_reboot_timeout }}"
      force: "{{ 'restart' in _etcd_member.forced }}"
      resume: "{{ 'resume' in _etcd_member.forced }}"
      ignore_second_instances: "{{ 'second_instance' in _etcd_member.forced }}"
    # After the first host that fails, no other one begins its turn.
    _etcd_maintain_goes_on: "{{ (_etcd_maintain_plan.steps | selectattr('name', 'eq', 'plan_reboots') | first).hosts is subset(ansible_play_hosts) }}"
  block:
    - name: Inspect what a reboot depends on
      quorum.etcd.etcd_reboot:
      ignore_unreachable: true
      ignore_errors: true
      register: _etcd_maintain_inspected

    - name: Put the hosts in order
      quorum.etcd.etcd_plan:
        state: maintain
        clusters: "{{ _etcd_inventory.clusters }}"
        hosts: "{{ ansible_play_hosts_all }}"
        tags: "{{ ansible_run_tags }}"
        read: {observed: _etcd_maintain_observed, outside: _etcd_asked, reboots: _etcd_maintain_inspected}
      delegate_to: localhost
      connection: local
      become: false
      run_once: true
      any_errors_fatal: true
      register: _etcd_maintain_reboots

    - name: Carry out the plan of the reboots
      ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
      vars:
        _etcd_steps: "{{ _etcd_maintain_reboots.steps }}"
