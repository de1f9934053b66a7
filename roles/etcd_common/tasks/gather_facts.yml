---
# The next reading of the inventory names the hosts whose facts are still missing.
- name: Gather the facts of {{ _etcd_asked_host }}
  ansible.builtin.setup:
  delegate_to: "{{ _etcd_asked_host }}"
  delegate_facts: true
  ignore_unreachable: true
  failed_when: false
  any_errors_fatal: false
  tags: [always, etcd_assert]
