---
# One that was created for the members in this run is not missing.
- name: Refuse to sign with another certificate authority
  ansible.builtin.fail:
    msg: >-
      {{ _etcd_inventory.missing_authorities | join(', ') }} has no certificate authority, and applications need certificates of the one that the
      members have: copy its ca.key and ca.crt there, and run the same command again
  when: >-
    inventory_hostname == _etcd_first and _etcd_authority is undefined and _etcd_inventory.missing_authorities | length > 0
    and not ansible_check_mode and (_etcd_consumers_plan.due | selectattr('certify') | length > 0
    or _etcd_consumers_own.controller | selectattr('certified') | length > 0)

- name: Write the files of applications without hosts
  ansible.builtin.include_tasks: controller.yml
  loop: "{{ _etcd_consumers_own.controller if inventory_hostname == _etcd_first and _etcd_consumers_cluster | default({}) is not skipped else [] }}"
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
