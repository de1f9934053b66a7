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
  ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
  vars:
    _etcd_steps: "{{ _etcd_waves.steps }}"
