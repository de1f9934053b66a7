#!/usr/bin/env ansible-playbook
---
- name: Adopt etcd clusters
  ansible.builtin.import_playbook: quorum.etcd.etcd_adopt
