---
major_changes:
  - >-
    Adoption - ``quorum.etcd.etcd_adopt`` writes an inventory for a cluster that a package, Kubespray, autobase or kubeadm has set up.
    Status, backups and defragmentation then work without a change to the members. ``-t etcd_takeover`` takes over members that systemd
    runs, one at a time.
  - >-
    Off-site backups - ``etcd_backup_copy_to`` accepts S3 and compatible stores. Each destination can have compression with zstd, encryption
    with age, and hourly to monthly retention. The inventory, the bucket and the private key are enough to restore a lost site.
  - >-
    Point-in-time recovery - ``etcd_recording: true`` records every change, on the members and in each destination.
    ``quorum.etcd.etcd_restore -t etcd_history`` finds a mistake, and ``etcd_restore_time`` or ``etcd_restore_revision`` restores the state
    before it.
  - >-
    Partial restores - ``quorum.etcd.etcd_restore -t etcd_keys`` puts a prefix or a Kubernetes namespace back while the cluster serves.
  - >-
    Monitoring - ``quorum.etcd.etcd_monitor`` gives your Prometheus or VictoriaMetrics a certificate, scrape jobs and alerts, and writes a
    dashboard for Grafana. ``etcd_monitor_alerts`` changes thresholds for each cluster.
  - >-
    One desired state - ``quorum.etcd.etcd`` also installs and repairs the backups, drills, defragmentation, recorder and monitoring
    (``etcd_monitoring``) that the inventory names. ``quorum.etcd.etcd_status`` reports what that run would change or refuse.
  - >-
    Kubernetes - restores and recoveries work for kubeadm's static pods. A restore checks the API servers' keys against the snapshot, stops
    and starts the control plane, and restarts the kubelets, also with an external etcd.
  - >-
    Patching and reboots - ``quorum.etcd.etcd_maintain -t etcd_reboot`` runs your tasks (``etcd_maintain_tasks``) and reboots the hosts, one
    member of each cluster at a time, the leader last. ``etcd_reboot_when: needed`` reboots only hosts that need it.
  - >-
    Keys from plays - the module ``quorum.etcd.etcd_kv`` sets and deletes keys, with check mode and diff, and the lookup of that name reads
    them. The module and lookup ``quorum.etcd.etcd3`` take the options of ``community.general.etcd3``, and need no Python library.
  - >-
    Output - the stdout callback ``quorum.etcd.brief`` prints one line for each step, tables without quotes, and each refusal once.
minor_changes:
  - >-
    Zones - with ``etcd_zone`` on the hosts, the plan and the status say when losing one zone would cost the quorum.
  - >-
    Inventory - hosts may have DNS names, ``etcd_seq`` is optional, and a cluster needs no group. ``etcd_name`` names a member;
    ``etcd_listen_address`` and ``etcd_peer_address`` are for NAT and for a separate peer network.
  - >-
    Inventory - sizes and durations may have units. Runs warn of unused variables that begin with ``etcd_``.
  - >-
    Inventory - Pigsty's variables ``cert_validity`` and ``proxy_env`` work, as do its tags ``register``, ``add_metrics``, ``deregister``
    and ``rm_metrics``.
  - >-
    Certificates - ``etcd_cert_method`` uses your own files or a signing command, and peers can have another CA. ``etcd_client_cert_file``
    names the certificate with which runs and timers connect.
  - >-
    Certificates - ``-t etcd_ca_rotate`` replaces the CA while the cluster serves, and ``etcd_force=renew_ca`` renews one that expires.
  - >-
    Hardening - ``etcd_tls`` and ``etcd_authentication`` can be false for a new cluster, and be turned on later while it serves.
  - >-
    Hardening - etcd runs in a systemd sandbox, unless ``etcd_sandbox`` is false. ``etcd_firewall`` opens its ports in firewalld or ufw.
  - >-
    Backups - ``etcd_snapshot`` may be ``latest``, a time or an ``s3://`` address. ``-t etcd_list`` shows all snapshots, and a drill can
    test the copy in each destination.
  - >-
    Backups - snapshots of a restored cluster are named ``etcd-CLUSTER-ID-from-ID-TIME-REVISION.db``. Check scripts that parse these names.
  - >-
    Status - ``-t etcd_usage`` shows what fills a database, how it has grown, and what would make room.
  - >-
    Status - it also checks free disk space, scheduled jobs, logins, and the certificates and files of applications.
  - >-
    Recovery - ``etcd_force=root_password`` resets a lost root password.
  - >-
    Output - runs end with a summary, and suggested commands repeat your ``-i`` options. Modules return ``refusals``, with stable codes.
  - >-
    Installation - the collection can be installed from a git URL, on a controller that has Rust.
  - >-
    Modules - some names are clearer, and the old ones stay as aliases. The states ``alone``, ``aside`` and ``back`` are now
    ``force_new_cluster``, ``renamed`` and ``restored``. The options ``aside_time``, ``note`` and ``rehearsal`` are now ``rename_time``,
    ``restore_record`` and ``strict_check``. ``etcd_force=found`` is now ``bootstrap``.
deprecated_features:
  - >-
    etcd_inventory - the options of 0.1.0, which 1.0.0 rejected, work again with a warning, until 2.0.0. Use ``secrets`` instead of
    ``passwords``. Use ``quorum.etcd.etcd_plan`` instead of ``clusters``, ``observed``, ``outside``, ``starts``, ``restarts``, ``removal``,
    ``restore``, ``restored``, ``foretold`` and ``recovery``.
