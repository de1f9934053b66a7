---
- name: Write the files of applications without hosts
  ansible.builtin.include_tasks: controller.yml
  loop: "{{ _etcd_consumers_plan.controller if inventory_hostname == _etcd_first and _etcd_consumers_cluster | default({}) is not skipped else [] }}"
  loop_control:
    loop_var: _etcd_consumer
    label: "{{ _etcd_consumer.name }}"

- name: Update the consumers one by one
  ansible.builtin.include_tasks: update_one.yml
  # Only the host that has inspected them.
  loop: "{{ _etcd_consumers_plan.due if _etcd_consumers_seen.results else [] }}"
  loop_control:
    loop_var: _etcd_consumer
    label: "{{ _etcd_consumer.item.name }} on {{ _etcd_consumer.item.host }}"
