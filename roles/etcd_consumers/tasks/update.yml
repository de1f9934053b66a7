---
- name: Write the files of applications without hosts
  ansible.builtin.include_tasks: controller.yml
  loop: "{{ _etcd_consumers_plan.controller if inventory_hostname in _etcd_step.hosts else [] }}"
  loop_control:
    loop_var: _etcd_consumer
    label: "{{ _etcd_consumer.name }}"
  vars:
    _etcd_title: Update the certificates and endpoints of applications
    _etcd_consumers_place: "{{ _etcd_consumer }}"

- name: Update the consumers one by one
  ansible.builtin.include_tasks: update_one.yml
  loop: "{{ _etcd_consumers_plan.due if inventory_hostname in _etcd_step.hosts else [] }}"
  loop_control:
    loop_var: _etcd_consumer
    label: "{{ _etcd_consumer.item.name }} on {{ _etcd_consumer.item.host }}"
  vars:
    _etcd_consumers_place: "{{ _etcd_consumer.item }}"
