---
- name: Restore an etcd cluster from a snapshot
  # The group etcd, or all hosts of an inventory without groups. A run without hosts fails.
  hosts: "{{ lookup('quorum.etcd.etcd_hosts', 'ungrouped') }}"
  # All hosts are done with one task before the next one begins.
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    # The modules check the types, of all hosts in one message; Ansible would report host by host, and take as long as
    # a whole task.
    - name: Restore a cluster
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_restore
        rolespec_validate: false
