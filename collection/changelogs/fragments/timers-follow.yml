---
bugfixes:
  - >-
    role etcd - scheduled backups, drills and defragmentations follow changes of members, addresses, ports, ``etcd_binary`` and the root
    password, also in a run with ``-l`` or ``-t etcd_auth``. A host that joins gets the timers of the members.
  - role etcd - ``-t etcd_conf`` keeps the password file, and warns, if etcd does not accept ``etcd_root_password`` yet.
  - role etcd_maintain - a single member gets the timer too, which defragments it only once the cluster has grown.
  - After a downgrade, drills no longer fail on members whose snapshots are older than the last backup of their cluster.
  - role etcd_backup - a destination that cannot be reached fails the run also within ``etcd_backup_window``.
  - role etcd - an existing ``etcd_targets_dir`` keeps its owner and permissions.
minor_changes:
  - etcd_conf - the options ``directories[].preserve``, ``files[].create`` and ``files[].update``.
  - etcd_info - the option ``password_file``.
