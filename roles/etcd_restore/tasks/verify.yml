---
- name: Inspect the restored cluster
  quorum.etcd.etcd_info:
    hash: "{{ _etcd_restore_this.hash }}"
    contents_at: "{{ _etcd_restore_this.contents_at | default(omit, true) }}"
  register: _etcd_restore_seen

- name: Check that it has reached the requested state
  quorum.etcd.etcd_plan:
    state: restored
    clusters: "{{ _etcd_inventory.clusters }}"
    restore: "{{ _etcd_restore_all }}"
    read: {observed: _etcd_restore_seen, returned: _etcd_restore_returned, emptied: _etcd_restore_emptied}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_restore_proof
