---
- name: Restart the member and wait until it serves
  quorum.etcd.etcd_service:
    state: restarted
    predicted: "{{ _etcd_predicted }}"
    force: "{{ _etcd_this.forces_restart if _etcd_failed else _etcd_this.forces_restart_until_failure }}"
  vars:
    _etcd_failed: "{{ _etcd_peers.hosts | select('in', _etcd_waves.waves) | reject('in', ansible_play_hosts) }}"
  when: inventory_hostname in _etcd_step.hosts
