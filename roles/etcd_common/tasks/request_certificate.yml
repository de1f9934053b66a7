---
- name: Create a key and a request where needed
  quorum.etcd.etcd_cert:
    state: requested
  module_defaults:
    quorum.etcd.etcd_cert: "{{ _etcd_certificate }}"
  when: _etcd_takes_step
  register: _etcd_written  # noqa: var-naming[no-role-prefix]
