---
- name: No example is left out
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Compare the examples that have run with the documentation
      ansible.builtin.command: "{{ ansible_playbook_python }} {{ playbook_dir }}/examples.py {{ bed_dir }} --check"
      changed_when: false
