---
- name: Inspect the cluster from members not in this run
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inspect_others.yml
    rolespec_validate: false
    public: false
  vars:
    _etcd_ask: "{{ _etcd_step.hosts }}"
