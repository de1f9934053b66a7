#!/usr/bin/env ansible-playbook
---
- name: Monitor etcd clusters
  ansible.builtin.import_playbook: quorum.etcd.etcd_monitor
