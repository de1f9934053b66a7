---
# Monitoring hosts follow their clusters through changes of members, renewals, a new CA and a move to TLS.
- name: Inspect the monitoring hosts
  ansible.builtin.import_tasks: ../../etcd_common/tasks/inspect_monitors.yml
  vars:
    _etcd_configuring: true

- name: Update them
  ansible.builtin.include_tasks: update_monitors.yml
  when: _etcd_monitors is changed and not ansible_check_mode
