---
- name: Stop and disable etcd
  quorum.etcd.etcd_service:
    state: stopped
    enabled: false
    kill: "{{ _etcd_remove_this.gone }}"
    force: "{{ _etcd_remove_this.forced }}"
  when: inventory_hostname in _etcd_step.hosts
  register: _etcd_remove_stopped
  tags: [etcd_svc, etcd_stop]
