---
- name: Start the control plane of Kubernetes
  quorum.etcd.etcd_kubernetes:
    state: started
    unit: "{{ _etcd_api_server_unit }}"
  loop: "{{ _etcd_step.hosts }}"
  delegate_to: "{{ item }}"
  run_once: true
  any_errors_fatal: true
