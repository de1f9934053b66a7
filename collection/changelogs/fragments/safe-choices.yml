---
breaking_changes:
  - >-
    A new member whose data directory or WAL would be on tmpfs or ramfs is refused, also in a restore or a recovery. Mount a disk there, or
    set ``etcd_data`` or ``wal-dir`` to a directory on one. Members that have their data there already keep running.
  - No cluster is created with etcd 3.5.0 to 3.5.2, which can lose data. Set ``etcd_version`` and ``etcd_archive`` to a later release.
  - >-
    With your own certificates for peers from the CA of clients, ``quorum.etcd.etcd`` is refused until the inventory says which of them
    belong to members: add ``peer-transport-security: {allowed-cn: [NAME]}`` or ``{allowed-hostname: [NAME]}`` to ``etcd_config_extra``.
    ``{allowed-hostname: []}`` keeps the peer port open to all of them. Clusters that were taken over are not affected.
  - >-
    With etcd 3.5.14, which cannot check the names of peers, ``quorum.etcd.etcd`` is refused: upgrade etcd, or add
    ``peer-transport-security: {allowed-hostname: []}`` to ``etcd_config_extra``.
  - >-
    If two inventories share a CA, and their clusters have the same name, ``quorum.etcd.etcd`` is refused for the second one, because each
    would accept the other's members as peers. Set ``etcd_pki_dir`` for it, copy ``ca/ca.crt`` and ``ca/ca.key`` there, and run
    ``-t etcd_ca_rotate``. Run any playbook once for an existing cluster before you create another one beside it, so that it is known.
  - >-
    An archive is no longer fetched from a server without ``SHA256SUMS``. Append ``#sha256=DIGEST`` to the URL in ``etcd_archive``, or
    set that to the path of a file that you have fetched.
  - >-
    An application's file that has a password, and that every user can read, is closed to other users, and the application reads it
    again as after any change. If the application might then be unable to read it, the run is refused: set ``group`` and ``mode`` of its
    ``endpoints``. ``mode: '0644'`` keeps it open.
  - >-
    etcd_auth - ``numbered_users`` is true by default, so the names of new users show nothing of their passwords. Existing users stay until
    their passwords change. Without ``username``, ``etcd_consumer`` finds the name by logging in; where it cannot, pass it the name from
    ``auth.consumers``.
