---
- name: Members follow their inventory
  hosts: localhost
  gather_facts: false
  vars_files: [helpers.yml, ../desired/variables.yml]
  tasks:
    - name: Change each variable that a run applies
      ansible.builtin.include_tasks: ../desired/difference.yml
      vars:
        entry: "{{ walked_members[variable] }}"
        difference: "{{ applied }}"
      loop: "{{ walked_members | dict2items | rejectattr('value.with', 'defined') | map(attribute='key') }}"
      loop_control:
        loop_var: variable

    # Before a member moves, because the audit logs in at the addresses of the hosts.
    - name: Audit the cluster
      ansible.builtin.include_tasks: ../shared/step.yml
      vars:
        step: {name: Nothing is left to do, recap: 0}

    - name: Change each variable that a run refuses
      ansible.builtin.include_tasks: refusal.yml
      vars:
        entry: "{{ refused[variable] }}"
      loop: "{{ refused | list }}"
      loop_control:
        loop_var: variable
