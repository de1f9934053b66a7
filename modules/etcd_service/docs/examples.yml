- name: Start the member and wait until it serves
  quorum.etcd.etcd_service:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"

- name: Restart the member if its configuration has changed
  quorum.etcd.etcd_service:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"
    state: restarted
  throttle: 1

- name: Restart the member with a release that is already unpacked
  quorum.etcd.etcd_service:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"
    state: upgraded
    version: "{{ new_version }}"
  throttle: 1
