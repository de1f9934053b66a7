- name: Find out whether the host has a server to configure
  quorum.etcd.etcd_monitor:
  check_mode: true
  register: servers
