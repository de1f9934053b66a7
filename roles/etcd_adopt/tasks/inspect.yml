---
# Hosts that cannot be reached or inspected are part of the result.
- name: Read the running processes
  quorum.etcd.etcd_adopt:
    state: inspected
  ignore_unreachable: true
  ignore_errors: true
  register: _etcd_adopt_instances
