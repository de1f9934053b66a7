---
# From here on, etcd starts on no host until all of them have the restored data, or their previous data.
- name: Record the restore, and prevent etcd from starting
  quorum.etcd.etcd_conf:
    directories: "{{ _etcd_restore_directories }}"
    files: "{{ _etcd_restore_this.files.stop }}"
    foreign_files: "{{ _etcd_foreign_files }}"
  when: "'record' in _etcd_restore_steps"

- name: Stop all members
  quorum.etcd.etcd_service:
    state: stopped
    kill: true
    force: true
  register: _etcd_restore_stopped

# On a host that was prepared for this restore. If it loses its data later, it must not bootstrap another cluster.
- name: Configure it for an existing cluster
  quorum.etcd.etcd_conf:
    config: {initial-cluster-state: existing}
    merge: true
    group: etcd
  when:
    - _etcd_restore_seen.etcd.configured.initial_cluster_state | default('') == 'new'
    - _etcd_restore_seen.etcd.data.state != 'member'

- name: Restore the member
  quorum.etcd.etcd_snapshot:
    predicted: ["{{ _etcd_restore_verified }}", "{{ _etcd_restore_stopped }}"]
  when: "'restore' in _etcd_restore_steps"

- name: Roll back
  ansible.builtin.include_tasks:
    file: rollback.yml
    apply:
      tags: [etcd_restore, etcd_rollback]
  when: _etcd_restore_all.rollback
