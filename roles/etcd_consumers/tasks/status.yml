---
# For role etcd_status. It changes nothing.
- name: Plan the endpoints
  ansible.builtin.import_tasks: plan.yml

- name: Inspect the consumers on hosts
  ansible.builtin.import_tasks: inspect.yml

- name: Inspect the consumers whose files are on the controller
  quorum.etcd.etcd_consumer:
    consumer: "{{ _etcd_parsed_consumers[item.index] }}"
    login: "{{ _etcd_member.authentication }}"
    endpoints: "{{ _etcd_consumers_plan.endpoints }}"
    username: "{{ _etcd_consumers_users[item.name] | default('') }}"
    certificate: "{{ _etcd_consumers_own.certificates[item.number] | default(omit, true) }}"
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
  register: _etcd_consumers_local
