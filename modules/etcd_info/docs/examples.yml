- name: Inspect the member and its cluster
  quorum.etcd.etcd_info:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"
  register: info

- name: Every member serves
  ansible.builtin.assert:
    that: info.etcd.cluster.members | rejectattr('healthy') | list | length == 0
