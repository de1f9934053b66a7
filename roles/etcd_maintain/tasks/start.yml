---
- name: Start etcd
  quorum.etcd.etcd_service:
    state: started
    wait: false
  when: inventory_hostname in _etcd_step.hosts

- name: Wait until the member serves
  quorum.etcd.etcd_service:
    state: started
  when: inventory_hostname in _etcd_step.hosts and not ansible_check_mode
