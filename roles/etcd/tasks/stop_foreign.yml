---
# Only those without keys, with etcd_force=foreign. Their data is kept.
- name: Stop and disable other instances of etcd
  quorum.etcd.etcd_service:
    name: "{{ item }}"
    state: stopped
    enabled: false
    force: true
  loop: "{{ _etcd_this.replaces }}"
