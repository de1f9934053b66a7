---
- name: Compare the members' data
  quorum.etcd.etcd_info:
    timeout: "{{ [_etcd_parsed_timeout | int, 600] | max }}"
    hash: true
  vars:
    _etcd_host: "{{ item.host }}"
  loop: "{{ _etcd_recover_all.compare }}"
  loop_control:
    label: "{{ item.cluster }}"
  delegate_to: "{{ item.host }}"
  run_once: true
  register: _etcd_recover_compared

- name: Plan with the compared data
  ansible.builtin.import_tasks: plan.yml
  vars:
    _etcd_recover_last: "{{ _etcd_recover_all }}"
    _etcd_recover_reads: {observed: _etcd_info, compared: _etcd_recover_compared}

- name: Carry out that plan
  ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
