---
- name: Converge
  ansible.builtin.import_playbook: quorum.etcd.etcd
