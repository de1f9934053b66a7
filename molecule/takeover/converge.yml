---
- name: Take over the clusters of earlier releases
  hosts: localhost
  gather_facts: false
  vars_files: [cases.yml]
  tasks:
    - name: Take over that of each release
      ansible.builtin.include_tasks: release.yml
      loop: "{{ lookup('ansible.builtin.pipe', 'ls -d ' ~ root ~ '/testbed/releases/*/files').splitlines() | map('dirname') | map('basename') }}"
      loop_control:
        loop_var: release
