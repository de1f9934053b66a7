---
- name: Delete the data
  quorum.etcd.etcd_data:
    state: absent
    member_id: "{{ _etcd_remove_this.member_id | default(omit, true) }}"
    cluster_id: "{{ _etcd_remove_this.cluster_id | default(omit, true) }}"
    predicted: ["{{ _etcd_remove_stopped }}"]
  when: inventory_hostname in _etcd_step.hosts
  tags: [etcd_data]
