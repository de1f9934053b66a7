---
- name: Create the hosts
  ansible.builtin.import_playbook: ../shared/create.yml

- name: Recorded facts
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Real hosts return what is recorded
      ansible.builtin.command:
        argv: ["{{ playbook_dir }}/record", "{{ bed }}"]
      changed_when: true
