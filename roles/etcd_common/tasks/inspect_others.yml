---
# A joining host has no certificate yet, and a host to remove may be down.
- name: Query the cluster from members not in this run
  quorum.etcd.etcd_info:
  module_defaults:
    quorum.etcd.etcd_info: "{{ _etcd_info_options }}"
  vars:
    _etcd_host: "{{ item }}"
  # A loop on one host, because with run_once an unreachable host would end the run for all.
  loop: "{{ _etcd_ask if inventory_hostname == ansible_play_batch[0] else [] }}"
  delegate_to: "{{ item }}"
  # One member that answers is enough. Some may be down, or unable to start anything, for example because of a broken disk.
  ignore_unreachable: true
  ignore_errors: true
  any_errors_fatal: false
  register: _etcd_asked  # noqa: var-naming[no-role-prefix]
