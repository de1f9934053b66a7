---
- name: Run force-new-cluster on the remaining member
  quorum.etcd.etcd_service:
    state: force_new_cluster
  when: inventory_hostname in _etcd_step.hosts
  any_errors_fatal: true

- name: Start the remaining member
  quorum.etcd.etcd_service:
    state: started
  when: inventory_hostname in _etcd_step.hosts and not ansible_check_mode
  any_errors_fatal: true
