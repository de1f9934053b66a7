---
- name: Order the restarts, followers first and the leader last
  quorum.etcd.etcd_plan:
    state: restart
    clusters: "{{ _etcd_inventory.clusters }}"
    read: {restarts: _etcd_service}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_waves

- name: Restart in waves, one member of each cluster at a time
  ansible.builtin.include_tasks: "{{ _etcd_wave.name }}.yml"
  vars:
    _etcd_step: "{{ _etcd_wave }}"
  loop: "{{ _etcd_waves.steps }}"
  loop_control:
    loop_var: _etcd_wave
    label: "{{ _etcd_wave.name }}"
