---
- name: Rename the restored data of hosts that had none before
  quorum.etcd.etcd_data:
    state: renamed
    member_id: "{{ omit }}"
    force: true
    predicted: ["{{ _etcd_restore_stopped }}"]
  register: _etcd_restore_emptied
  when: "'empty' in _etcd_restore_steps"

- name: Put the previous data back
  quorum.etcd.etcd_data:
    predicted: ["{{ _etcd_restore_stopped }}"]
  register: _etcd_restore_returned
  when: "'roll_back' in _etcd_restore_steps"
