---
- name: Faults, their alerts, and their remedies
  hosts: localhost
  gather_facts: false
  vars_files: [cases.yml]
  tasks:
    - name: Set up a cluster and its monitoring
      ansible.builtin.include_tasks: ../shared/step.yml
      loop: "{{ first }}"
      loop_control: &steps
        loop_var: step
        label: "{{ step.name }}"

    - name: Cause each fault, and run the command of its section
      ansible.builtin.include_tasks: ../shared/step.yml
      loop: "{{ faults }}"
      loop_control:
        loop_var: fault
        label: "{{ fault.alert }}"
      vars:
        remedy: "{{ lookup('ansible.builtin.pipe', watch ~ ' remedy ' ~ fault.alert).split() }}"
        waiting: |
          is() { {{ ':' if fault.alert == 'EtcdMetricsStale' else watch ~ ' export' }}; {{ watch }} "$1" {{ fault.alert }}; }
          pause=2 patience=180
        step:
          name: "{{ fault.alert }}: {{ fault.name }}"
          prepare: |
            {{ waiting }}
            {{ '' if fault.cause == ':' else 'await is ended' }}
            {{ fault.cause }}
            await is fires
          playbook: "{{ remedy[0] }}"
          args: "{{ remedy[1:] }}"
          proves: |
            {{ waiting }}
            await is ended

    - name: Change what the servers depend on
      ansible.builtin.include_tasks: ../shared/step.yml
      loop: "{{ last }}"
      loop_control: *steps
