---
- name: Stop etcd on the data of the removed member
  quorum.etcd.etcd_service:
    state: stopped
    enabled: false
    # A member that has just learned of its removal may not end by itself.
    kill: true
    force: true
  when: inventory_hostname in _etcd_step.hosts
  register: _etcd_stopped

- name: Rename the data directory of the removed member
  quorum.etcd.etcd_data:
    state: renamed
    predicted: "{{ [_etcd_stopped] if ansible_check_mode else [] }}"
    member_id: "{{ _etcd_info.etcd.data.member_id }}"
    cluster_id: "{{ _etcd_info.etcd.data.cluster_id }}"
  when: inventory_hostname in _etcd_step.hosts
