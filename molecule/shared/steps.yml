---
# The steps in the scenario's cases.yml, each on the hosts as the previous one left them.
- name: A journey
  hosts: localhost
  gather_facts: false
  vars_files: [interrupted.yml, "{{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') }}/cases.yml"]
  tasks:
    - name: Find the step that gets the whole audit
      ansible.builtin.set_fact:
        last_step: "{{ (audited | last).name | default('') }}"
      vars:
        audited: "{{ steps | rejectattr('fails', 'defined') | rejectattr('unaudited', 'defined') | rejectattr('in_test_all', 'defined') }}"

    - name: Take the steps
      ansible.builtin.include_tasks: step.yml
      loop: "{{ steps }}"
      loop_control:
        loop_var: step
        label: "{{ step.name }}"
