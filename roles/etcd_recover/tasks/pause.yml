---
- name: Pause before the first change
  ansible.builtin.pause:
    seconds: 3
  tags: [etcd_pause]
