---
# For role etcd_status. It changes nothing.
- name: Plan the endpoints
  ansible.builtin.import_tasks: plan.yml

- name: Inspect the consumers on hosts
  ansible.builtin.import_tasks: inspect.yml

- name: Inspect the consumers whose files are on the controller
  quorum.etcd.etcd_consumer:
    certificate: "{{ _etcd_consumers_own.certificates[item.number] | default(omit, true) }}"
  module_defaults:
    quorum.etcd.etcd_consumer: "{{ _etcd_consumers_options }}"
  check_mode: true
  changed_when: false
  loop: "{{ _etcd_consumers_own.controller if inventory_hostname == _etcd_first else [] }}"
  loop_control:
    label: "{{ item.name }}"
  delegate_to: localhost
  connection: local
  become: false
  # The status reports what cannot be inspected.
  ignore_errors: true
  any_errors_fatal: false
  register: _etcd_consumers_local
