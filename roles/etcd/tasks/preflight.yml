---
- name: Check whether the hosts of new members are ready for etcd
  ansible.builtin.include_tasks: ../../etcd_common/tasks/preflight.yml
  vars:
    _etcd_preflight_reaction: "{{ _etcd_parsed_preflight }}"
  when: inventory_hostname in _etcd_step.hosts
