- name: Measure the host, whose name in the inventory is its address
  quorum.etcd.etcd_preflight:
    paths: [/data/etcd]
    listen: ["https://{{ inventory_hostname }}:2379", "https://{{ inventory_hostname }}:2380"]
    peers: [https://10.10.10.11:2379, https://10.10.10.11:2380]
  register: measured
