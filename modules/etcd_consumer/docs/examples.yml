- name: Tell Patroni where etcd is
  quorum.etcd.etcd_consumer:
    consumer:
      name: pg-main
      hosts: ["{{ inventory_hostname }}"]
      preset: patroni
      endpoints: {format: patroni, path: /etc/patroni/patroni.yml}
    endpoints: [https://10.10.10.10:2379, https://10.10.10.11:2379, https://10.10.10.12:2379]
