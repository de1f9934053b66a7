---
- name: Join the running cluster
  when: inventory_hostname == _etcd_recover_joining
  any_errors_fatal: true
  module_defaults:
    quorum.etcd.etcd_member: "{{ _etcd_member_options }}"
  block:
    - name: Add the member to its cluster
      quorum.etcd.etcd_member:
        state: announced
      register: _etcd_recover_announced

    - name: Give it its data, and start it
      quorum.etcd.etcd_service:
        state: started
        initial_cluster: "{{ _etcd_recover_announced.initial_cluster }}"

    - name: Promote the member once it is in sync
      quorum.etcd.etcd_member:
        state: present
