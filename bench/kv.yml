---
# `-t module` sets 10,000 keys in one task, and `-t loop` sets 100 with etcdctl. `value` is new in each run.
- name: Set keys
  hosts: etcd[0]
  gather_facts: false
  tasks:
    - name: With the module
      quorum.etcd.etcd_kv:
        ca_cert: /etc/etcd/ca.crt
        client_cert: /etc/etcd/server.crt
        client_key: /etc/etcd/server.key
        login_user: root
        login_password: "{{ lookup('ansible.builtin.file', inventory_dir ~ '/files/pki/passwords/etcd') }}"
        prefix: /bench/
        keys: "{{ dict.fromkeys(range(10000) | map('string'), value) }}"
      tags: [module]

    - name: With etcdctl
      ansible.builtin.shell: . /etc/profile.d/etcdctl.sh; etcdctl put /loop/{{ item }} {{ value }}
      loop: "{{ range(100) | list }}"
      changed_when: true
      tags: [loop]
