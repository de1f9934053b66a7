- name: Find out how etcd runs on the host
  quorum.etcd.etcd_adopt:
    state: inspected
  register: found
