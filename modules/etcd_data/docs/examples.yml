- name: Rename the data of a stopped member that has left its cluster, to keep it
  quorum.etcd.etcd_data:
    data_dir: /data/etcd
    cluster_id: "{{ cluster_id }}"
    state: renamed

- name: Delete the data of a stopped member that has left its cluster
  quorum.etcd.etcd_data:
    data_dir: /data/etcd
    member_id: "{{ member_id }}"
    state: absent
