---
- name: Wait until each API server is ready
  quorum.etcd.etcd_kubernetes:
    state: ready
    unit: "{{ _etcd_api_server_unit }}"
    timeout: "{{ 3 * _etcd_parsed_timeout | int }}"
  loop: "{{ _etcd_step.hosts }}"
  delegate_to: "{{ item }}"
  run_once: true
  any_errors_fatal: true
