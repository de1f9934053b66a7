- name: Find out what the host's name means there
  quorum.etcd.etcd_resolve:
    names: ['{{ inventory_hostname }}']
  register: resolved
