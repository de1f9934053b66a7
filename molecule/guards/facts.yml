---
etcd_address: "{{ ansible_facts['ens192'].ipv4.address }}"
etcd_targets_dir: "/targets/{{ ansible_facts['host_name'] }}"
