---
- name: Rename the restored data of hosts that had none before
  quorum.etcd.etcd_data:
    state: renamed
    member_id: "{{ omit }}"
    force: true
    predicted: ["{{ _etcd_restore_stopped }}"]
  register: _etcd_restore_emptied
  when: _etcd_restore_this.empties

- name: Put the previous data back
  quorum.etcd.etcd_data:
    predicted: ["{{ _etcd_restore_stopped }}"]
  register: _etcd_restore_returned
  when: _etcd_restore_this.returns
