---
- name: Start members that do not serve
  quorum.etcd.etcd_service:
    state: started
  when: inventory_hostname in _etcd_step.hosts
  # A member that does not start is replaced in the next pass, or reported.
  ignore_errors: true
  register: _etcd_recover_started
