---
own_address: "{{ ansible_facts['all_ipv4_addresses'] | first }}"
etcd_address: "{{ own_address }}"
