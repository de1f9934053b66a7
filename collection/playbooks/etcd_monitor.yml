---
- name: Monitor etcd clusters
  # The group etcd. A run without hosts of it fails.
  hosts: "{{ lookup('quorum.etcd.etcd_hosts') }}"
  # All hosts are done with one task before the next one begins.
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    # The modules check the types, of all hosts in one message; Ansible would report host by host, and take as long as
    # a whole task.
    - name: Monitor etcd clusters
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_monitor
        rolespec_validate: false
