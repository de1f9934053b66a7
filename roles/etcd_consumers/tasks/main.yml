---
- name: Read the inventory
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: true
  tags: [always, etcd_consumers]

- name: Refresh the applications that use etcd
  ansible.builtin.import_tasks: refresh.yml
  tags: [etcd_consumers]

- name: Update only their users, in a run that has no other tag
  ansible.builtin.import_tasks: update_users.yml
  vars:
    _etcd_step: {hosts: ["{{ _etcd_first }}"]}
  when: _etcd_consumers_plans is undefined and not ansible_check_mode
