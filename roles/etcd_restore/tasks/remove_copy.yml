---
- name: Remove the copy of the snapshot
  quorum.etcd.etcd_send:
    dest: "{{ _etcd_restore_copy }}"
    state: absent
