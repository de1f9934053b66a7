---
# The converge playbook of a journey. Its first step needs new hosts, so it creates them, which also saves a start of Ansible.
- name: Create the hosts
  ansible.builtin.import_playbook: create.yml

- name: Take the steps
  ansible.builtin.import_playbook: steps.yml
