---
- name: Hosts follow their inventory
  hosts: localhost
  gather_facts: false
  vars_files: [cases.yml, variables.yml]
  tasks:
    - name: Create the cluster
      ansible.builtin.include_tasks: ../shared/step.yml
      vars:
        step: "{{ creation }}"

    - name: Change files and units by hand
      ansible.builtin.include_tasks: difference.yml
      loop: "{{ by_hand }}"
      loop_control:
        loop_var: difference
        label: "{{ difference.name }}"

    - name: Change each variable
      ansible.builtin.include_tasks: difference.yml
      vars:
        difference:
          name: "{{ variable }}"
          set: "{{ {variable: walked[variable].value} }}"
          findings: ["{{ walked[variable].finding | default(variable) }}"]
      loop: "{{ walked | list }}"
      loop_control:
        loop_var: variable

    - name: Take the remaining steps
      ansible.builtin.include_tasks: ../shared/step.yml
      loop: "{{ steps }}"
      loop_control:
        loop_var: step
        label: "{{ step.name }}"
