---
- name: One module on hosts without and with Python
  hosts: localhost
  gather_facts: false
  vars_files: [cases.yml]
  tasks:
    - name: Add a host with Python
      ansible.builtin.command: "{{ testbed }} add {{ bed }} --flavour debian-12"
      changed_when: true

    - name: Call
      ansible.builtin.include_tasks: ../shared/case.yml
      loop: "{{ cases }}"
      loop_control:
        loop_var: case
        label: "{{ case.name }}"
