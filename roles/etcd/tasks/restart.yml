---
# The override applies once: after a member has failed in this run, the next one restarts only if that is safe.
- name: Restart the member and wait until it serves
  quorum.etcd.etcd_service:
    state: restarted
    predicted: "{{ _etcd_predicted }}"
    force: "{{ _etcd_this.forces_restart or 'restart' in _etcd_member.forced and _etcd_failed | length == 0 }}"
  vars:
    _etcd_failed: "{{ _etcd_peers.hosts | select('in', _etcd_waves.waves) | reject('in', ansible_play_hosts) }}"
  when: inventory_hostname in _etcd_step.hosts
