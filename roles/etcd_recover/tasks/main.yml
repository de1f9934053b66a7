---
# Inspects, reports, repairs, and inspects again, until it can repair no more.
- name: Find the members that the inventory does not describe
  ansible.builtin.include_tasks:
    file: ../../etcd_common/tasks/find_members.yml
    apply:
      tags: [always]
  when: _etcd_names_only_hosts
  tags: [always]

- name: Read the inventory
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: true
  vars:
    _etcd_role: etcd_recover

- name: Repair etcd clusters
  module_defaults:
    quorum.etcd.etcd_data: "{{ _etcd_member.options.data }}"
    quorum.etcd.etcd_info: "{{ _etcd_info_options }}"
    quorum.etcd.etcd_maintenance: "{{ _etcd_slow_connection }}"
    quorum.etcd.etcd_service: "{{ _etcd_repair_options }}"
  vars:
    _etcd_steps: "{{ _etcd_recover_plan.steps }}"
    _etcd_leaving: "{{ _etcd_recover_all.leaving }}"
  block:
    - name: Plan the repairs
      ansible.builtin.import_tasks: look.yml

    - name: Repair the clusters
      ansible.builtin.include_tasks: ../../etcd_common/tasks/steps.yml
      when: _etcd_steps is truthy
