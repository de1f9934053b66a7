---
- name: Rename data directories that are no longer used
  quorum.etcd.etcd_data:
    state: renamed
    member_id: "{{ _etcd_recover_this.data.member_id | default(omit, true) }}"
    cluster_id: "{{ _etcd_recover_this.data.cluster_id | default(omit, true) }}"
    force: "{{ _etcd_recover_this.data.unreadable }}"
    predicted: ["{{ _etcd_recover_stopped }}"]
  when: inventory_hostname in _etcd_step.hosts
  any_errors_fatal: true
  register: _etcd_recover_aside

# Immediately, whatever happens next.
- name: Report where the data is kept
  ansible.builtin.debug:
    msg: >-
      {{ inventory_hostname }} keeps the data of member {{ _etcd_recover_aside.data.member_id or 'unknown' }}
      in {{ [_etcd_recover_aside.data.moved_to, _etcd_recover_aside.data.wal_moved_to] | select | join(' and ') }}
  when: inventory_hostname in _etcd_step.hosts and (_etcd_recover_aside.data.moved_to or _etcd_recover_aside.data.wal_moved_to) is truthy
