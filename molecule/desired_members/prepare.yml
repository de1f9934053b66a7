---
- name: Prepare the hosts
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Add a host with a firewall, and leave only the first host in the inventory
      ansible.builtin.raw: |
        {{ prelude }}
        {{ testbed }} add {{ bed }} --flavour {{ flavour }} --etcd firewalls
        members 1
      args:
        executable: /bin/bash
      changed_when: true
