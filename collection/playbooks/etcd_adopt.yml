---
- name: Adopt etcd clusters
  # The group etcd, or without it all hosts.
  hosts: "{{ lookup('quorum.etcd.etcd_hosts', 'all') }}"
  # All hosts are done with one task before the next one begins.
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    # The modules check the types, of all hosts in one message; Ansible would report host by host, and take as long as
    # a whole task.
    - name: Adopt etcd clusters
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_adopt
        rolespec_validate: false
