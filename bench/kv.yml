---
# `-t module` sets 10,000 keys in one task, and `-t loop` sets 100 with etcdctl. `value` is new in each run.
# `-t read` and `-t lookup` read `key`.
- name: Set and read keys
  hosts: etcd[0]
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd:
      ca_cert: /etc/etcd/ca.crt
      client_cert: /etc/etcd/server.crt
      client_key: /etc/etcd/server.key
      login_user: root
      login_password: "{{ lookup('ansible.builtin.file', inventory_dir ~ '/files/pki/passwords/etcd') }}"
  tasks:
    - name: Set them with the module
      quorum.etcd.etcd_kv:
        prefix: /bench/
        keys: "{{ dict.fromkeys(range(10000) | map('string'), value) }}"
      tags: [module]

    - name: Set them with etcdctl
      ansible.builtin.shell: . /etc/profile.d/etcdctl.sh; etcdctl put /loop/{{ item }} {{ value }}
      loop: "{{ range(100) | list }}"
      changed_when: true
      tags: [loop]

    - name: Read with the module
      quorum.etcd.etcd_kv:
        key: "{{ key }}"
        state: read
      tags: [read]

    - name: Read with the lookup
      ansible.builtin.assert:
        that: lookup('quorum.etcd.etcd_kv', key, prefix=is_prefix | bool) | length > 0
      tags: [lookup]
