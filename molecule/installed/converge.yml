---
- name: Create the hosts
  ansible.builtin.import_playbook: ../shared/create.yml

- name: The guides of the documentation site
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Install the collection, and run the commands of the guides
      ansible.builtin.raw: "{{ root }}/molecule/installed/walk {{ bed }}"
      changed_when: true
