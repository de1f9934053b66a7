---
- name: A power cut
  hosts: localhost
  gather_facts: false
  tasks:
    - name: After an audit, a host loses its power, and its member starts by itself
      ansible.builtin.raw: |
        {{ prelude }}
        audit
        {{ testbed }} power-cut {{ bed }} etcd-1
        {{ testbed }} power-on {{ bed }} etcd-1
        rm -f {{ bed_dir }}/connections/*
        await on etcd-1 systemctl is-active --quiet etcd
        await own etcd-1 get /
      args:
        executable: /bin/bash
      changed_when: true
