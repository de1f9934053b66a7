---
- name: Rename the restored data of hosts that had none before
  quorum.etcd.etcd_data:
    state: renamed
    member_id: "{{ omit }}"
    force: true
    predicted: ["{{ _etcd_restore_stopped }}"]
  register: _etcd_restore_emptied
  when: inventory_hostname in _etcd_step.hosts
