---
# Each tag alone: files are written and nothing restarts; certificates are renewed; users and scrape targets are created.
ansible:
  env:
    ROOT_PASSWORD: Etcd.Root
    # Debian 12's etcdctl 3.4 cannot tell whether there is authentication.
    FLAVOUR: debian-13
scenario:
  name: refresh
  test_sequence: [create, converge, destroy]
