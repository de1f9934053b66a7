---
- name: Use root's password after the role
  hosts: etcd
  gather_facts: false
  become: true
  roles: [quorum.etcd.etcd]
  tasks:
    - name: Compare it
      ansible.builtin.assert:
        that: etcd_root_password == lookup('ansible.builtin.file', expected_file)
