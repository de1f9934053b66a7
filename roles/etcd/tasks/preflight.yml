---
- name: Check whether the hosts of new members are ready for etcd
  ansible.builtin.include_role:
    name: quorum.etcd.etcd_common
    tasks_from: preflight.yml
    rolespec_validate: false
  vars:
    _etcd_preflight_reaction: "{{ _etcd_parsed_preflight }}"
  when: inventory_hostname in _etcd_step.hosts
