---
# Monitoring hosts follow their clusters through changes of members, renewals, a new CA and a move to TLS.
- name: Inspect the monitoring hosts
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inspect_monitors.yml
    rolespec_validate: false
    public: false
  vars:
    _etcd_configuring: true

- name: Update them
  ansible.builtin.include_tasks: update_monitors.yml
  when: _etcd_monitors is changed and not ansible_check_mode
