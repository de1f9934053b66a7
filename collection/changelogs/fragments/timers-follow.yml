---
bugfixes:
  - >-
    role etcd - scheduled backups, drills and defragmentations follow changes of members, addresses, ports, ``etcd_binary`` and the root
    password, also in a run with ``-l`` or ``-t etcd_auth``. A host that joins gets the timers of the members.
  - role etcd - an existing ``etcd_targets_dir`` keeps its owner and permissions.
minor_changes:
  - etcd_conf - the options ``directories[].preserve``, ``files[].create`` and ``files[].update``.
