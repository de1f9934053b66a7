---
- name: Start the member and wait until it serves
  quorum.etcd.etcd_service:
    state: started
    force: "{{ _etcd_this.forces_start }}"
    serving_config: "{{ _etcd_this.serving_config }}"
    predicted: "{{ _etcd_predicted }}"
  when: inventory_hostname in _etcd_step.hosts
  register: _etcd_service
  changed_when: _etcd_service.changed and not _etcd_this.starts_early
