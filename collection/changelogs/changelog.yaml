ancestor: null
releases:
  1.0.0:
    changes:
      release_summary: "The first release. It manages etcd 3.4 to 3.7 on Linux hosts
        with systemd. Its modules are one static executable: the hosts need no\nPython.\n\n-
        ``quorum.etcd.etcd`` creates clusters with TLS and authentication, changes
        their configuration with a rolling restart, and adds\n  members.\n- ``quorum.etcd.etcd_rm``
        removes members and whole clusters.\n- ``quorum.etcd.etcd_upgrade`` upgrades
        clusters one member at a time, and goes back to the old release where the
        new one fails.\n- ``quorum.etcd.etcd_backup`` installs scheduled snapshots,
        fetches them, and tests that they can be restored.\n- ``quorum.etcd.etcd_restore``
        restores a cluster from a snapshot, and rolls back.\n- ``quorum.etcd.etcd_recover``
        repairs clusters: lost or damaged members, a lost quorum, differing data,
        no space left.\n- ``quorum.etcd.etcd_status`` reports the state of clusters,
        and what they need.\n- ``quorum.etcd.etcd_maintain`` defragments, compacts,
        moves leaders, and stops and starts clusters.\n- ``quorum.etcd.etcd_consumers``
        gives applications their users, certificates and endpoints.\n\nEvery playbook
        supports check mode, and refuses what could lose data or quorum, with the
        reason and the next step. There are alerts for\nPrometheus, and a rulebook
        for Event-Driven Ansible.\n"
    fragments:
    - 1.0.0.yml
    modules:
    - description: Authentication, users, roles and permissions of an etcd cluster
      name: etcd_auth
      namespace: ''
    - description: 'Backups of an etcd cluster on a member''s host: taken, restored
        on trial, listed'
      name: etcd_backup
      namespace: ''
    - description: Keys and certificates of etcd members, and the CA that signs them
      name: etcd_cert
      namespace: ''
    - description: Configuration, unit and other files of etcd on a host, written
        in one step
      name: etcd_conf
      namespace: ''
    - description: Tells an application how to reach an etcd cluster
      name: etcd_consumer
      namespace: ''
    - description: Removes or renames a member's data directory, if that is safe
      name: etcd_data
      namespace: ''
    - description: Collects what is needed to find out why an etcd cluster has problems
      name: etcd_diagnose
      namespace: ''
    - description: Read\-only facts of an etcd member and its cluster
      name: etcd_info
      namespace: ''
    - description: Turns the inventory into etcd clusters of named members
      name: etcd_inventory
      namespace: ''
    - description: Compacts an etcd cluster, defragments its members one by one, and
        disarms alarms
      name: etcd_maintenance
      namespace: ''
    - description: 'Members of an etcd cluster: joining, promoting, leaving'
      name: etcd_member
      namespace: ''
    - description: Measures how fast an etcd member is, and how fast its cluster writes
      name: etcd_perf
      namespace: ''
    - description: Plans what a run does to etcd clusters, and refuses what is not
        safe
      name: etcd_plan
      namespace: ''
    - description: Measures whether a host is ready for etcd
      name: etcd_preflight
      namespace: ''
    - description: Installs an etcd release on a host, from an archive or from packages
      name: etcd_release
      namespace: ''
    - description: Starts, restarts and stops an etcd member without risk for its
        cluster
      name: etcd_service
      namespace: ''
    - description: Saves, verifies and restores snapshots of an etcd cluster
      name: etcd_snapshot
      namespace: ''
    release_date: '2026-12-24'
  1.1.0:
    changes:
      bugfixes:
      - Adoption (later build of 1.0.0) - after a takeover, an old unit with another
        name can no longer start on the member's data. Runs also recognize another
        installer while its member is down.
      - Applications (later build of 1.0.0) - ``quorum.etcd.etcd_consumers`` no longer
        fails halfway for an adopted cluster with TLS that is not taken over.
      - Applications - a file with your own settings is no longer replaced or deleted,
        and ``check`` works with ``https`` URLs.
      - 'Applications - the user of ``kube_apiserver`` gets the role ``root``, without
        which it cannot compact. ``roles: []`` in its ``user`` withholds that.'
      - Backups (later build of 1.0.0) - requests to a busy object store are retried,
        and unrelated objects no longer fail a listing.
      - Backups - invalid destinations are refused before they are installed, and
        one that fails no longer stops the other copies.
      - Backups - retention orders snapshots by revision, so a wrong clock no longer
        deletes the newest ones. A lower ``etcd_backup_keep`` frees a full disk.
      - Backups - timers follow changes of members, addresses, ports and the root
        password, and hosts that join get them.
      - Backups - timers that 0.1.0 installed no longer fail after a run of ``quorum.etcd.etcd``.
        A backup that cannot start counts as failed.
      - Certificates (later build of 1.0.0) - with ``etcd_cert_remote_src``, members
        follow renewals in place. Runs connect with P-521 keys and with certificates
        that are their own CA.
      - Hosts - a package's ``etcd.service`` that is stopped but enabled is no longer
        started instead of the member's unit.
      - Hosts - before systemd 257, as in Debian 12, the first drop-in of a unit did
        not take effect. So etcd could be started during a restore, and an application
        could miss its endpoints. The next run also loads your own drop-ins that systemd
        has never read, which may restart the member.
      - Hosts - enabled units, installed packages and new directories survive a power
        cut right after a run.
      - Hosts - runs no longer replace or delete files that the collection has not
        written, such as your own ``etcd-backup.timer``. They refuse, and ``etcd_force=overwrite``
        replaces the file and keeps a copy.
      - Hosts - runs work with the drop-ins of LXC and Incus, and with the strategy
        ``mitogen_linear``. The default ``etcd_packages`` covers ``dnf`` and ``zypper``.
      - Hosts - services with ``Requires=etcd.service`` or ``BindsTo=etcd.service``
        no longer stay stopped after an upgrade or a restore.
      - Hosts - with ansible-core 2.21, your plays after a playbook of the collection
        no longer see the facts of one host on all of them.
      - Installation - a host without etcd no longer gets a release of another minor
        version than its cluster or its data has.
      - Maintenance - defragmentation, snapshots, drills and upgrades check the free
        space first, and leave room for etcd's WAL.
      - Maintenance - no playbook compacts at a revision that deletes a key and puts
        it again, at which etcd would lose that key.
      - Maintenance - the timer's defragmentation waits for a running backup instead
        of failing.
      - Members - a dead one can be removed while there are applications and a previous
        root password, and no longer ends ``-t etcd_monitor_conf``.
      - Members - a quota without its unit, such as ``8``, is refused. It made every
        write fail.
      - Members - an idle cluster with many keys no longer counts as in use. One with
        watchers or writes does.
      - Members - with etcd before 3.5.20, runs are no longer refused after a member
        has moved to another address.
      - Messages - a suggested ``-e etcd_force`` keeps the values that the command
        already has.
      - Modules - a task with ``delegate_to=localhost`` and ``connection=local`` gets
        its ``environment`` again, except for ``HOME``, ``PATH`` and ``TMPDIR``. With
        ansible-core 2.21 too, it runs on the controller whatever ``ansible_connection``
        and ``ansible_become`` say.
      - Modules - the defaults of ``group/quorum.etcd.etcd`` reach ``etcd_cert``,
        ``etcd_conf``, ``etcd_data`` and ``etcd_inventory`` again. The result ``archive``
        of ``etcd_diagnose`` is plain base64, as documented.
      - Monitoring (later build of 1.0.0) - Debian 12's VictoriaMetrics goes on scraping
        after a rotation of the CA.
      - Monitoring - ``EtcdLeaderChanges`` no longer fires for restarts. Scrape targets
        are valid with IPv6, and those of removed members are deleted.
      - Patroni - removals and restarts wait until it knows a member that stays up,
        which can take 330 seconds or more, and its old user is deleted only after
        its reload. Before, it could demote PostgreSQL. The gateway that it needs
        is now on in etcd 3.4 too.
      - Playbooks - they fail if the inventory is empty or unreadable, or if ``-l``
        selects no member. Before, they succeeded and did nothing.
      - Recovery - a former leader that waits for a dead host now exits instead of
        being killed (with Linux 5.6 or newer). With older releases of etcd, ``etcd_recover_from``
        was then refused.
      - Recovery - a member is no longer removed if it could not join again, as for
        lack of a certificate.
      - Restores (later build of 1.0.0) - ``latest`` and times no longer choose a
        snapshot of another cluster with the same name. If several fit, ``etcd_snapshot_cluster_id``
        chooses. ``-t etcd_keys`` keeps to the quota and to the limits of requests.
      - Restores - a snapshot that exceeds the quota is refused, unless it was taken
        with the alarm ``NOSPACE``. So is a host that is configured for another address.
      - Restores - after a snapshot with another root password, members keep their
        check against a start without their disk.
      - Status - losing the last spare voter is critical, so ``etcd_status_strict``
        now fails with one of three members down.
      - Upgrades - a run through sudo without ``/usr/local/bin`` in ``secure_path``
        no longer downgrades members that were upgraded from packages. ``quorum.etcd.etcd``
        repairs affected units, or names the next step. For a new host whose etcd
        is only on your ``PATH``, set ``etcd_binary``.
      - Upgrades - they work with ``listen-client-http-urls``, with Patroni 4.0.8
        and 3.3.9, and on hosts without ``etcdutl``.
      - Variables - ``2222`` and ``5b5d`` in a path, a name or a checksum are no longer
        masked as secrets. A restore could not find a snapshot that was taken at 22:22.
      deprecated_features:
      - etcd_inventory - the options of 0.1.0, which 1.0.0 rejected, work again with
        a warning, until 2.0.0. Use ``secrets`` instead of ``passwords``. Use ``quorum.etcd.etcd_plan``
        instead of ``clusters``, ``observed``, ``outside``, ``starts``, ``restarts``,
        ``removal``, ``restore``, ``restored``, ``foretold`` and ``recovery``.
      major_changes:
      - Adoption - ``quorum.etcd.etcd_adopt`` writes an inventory for a cluster that
        a package, Kubespray, autobase or kubeadm has set up. Status, backups and
        defragmentation then work without a change to the members. ``-t etcd_takeover``
        takes over members that systemd runs, one at a time.
      - Keys from plays - the module ``quorum.etcd.etcd_kv`` sets and deletes keys,
        with check mode and diff, and the lookup of that name reads them. The module
        and lookup ``quorum.etcd.etcd3`` take the options of ``community.general.etcd3``,
        and need no Python library.
      - Kubernetes - restores and recoveries work for kubeadm's static pods. A restore
        checks the API servers' keys against the snapshot, stops and starts the control
        plane, and restarts the kubelets, also with an external etcd.
      - Monitoring - ``quorum.etcd.etcd_monitor`` gives your Prometheus or VictoriaMetrics
        a certificate, scrape jobs and alerts, and writes a dashboard for Grafana.
        ``etcd_monitor_alerts`` changes thresholds for each cluster.
      - Off-site backups - ``etcd_backup_copy_to`` accepts S3 and compatible stores.
        Each destination can have compression with zstd, encryption with age, and
        hourly to monthly retention. The inventory, the bucket and the private key
        are enough to restore a lost site.
      - One desired state - ``quorum.etcd.etcd`` also installs and repairs the backups,
        drills, defragmentation, recorder and monitoring (``etcd_monitoring``) that
        the inventory names. ``quorum.etcd.etcd_status`` reports what that run would
        change or refuse.
      - Output - the stdout callback ``quorum.etcd.brief`` prints one line for each
        step, tables without quotes, and each refusal once.
      - Partial restores - ``quorum.etcd.etcd_restore -t etcd_keys`` puts a prefix
        or a Kubernetes namespace back while the cluster serves.
      - 'Patching and reboots - ``quorum.etcd.etcd_maintain -t etcd_reboot`` runs
        your tasks (``etcd_maintain_tasks``) and reboots the hosts, one member of
        each cluster at a time, the leader last. ``etcd_reboot_when: needed`` reboots
        only hosts that need it. ``etcd_maintain_tasks_after`` follows each reboot.'
      - 'Point-in-time recovery - ``etcd_recording: true`` records every change, on
        the members and in each destination. ``quorum.etcd.etcd_restore -t etcd_history``
        finds a mistake, and ``etcd_restore_time`` or ``etcd_restore_revision`` restores
        the state before it.'
      minor_changes:
      - Backups - ``etcd_snapshot`` may be ``latest``, a time or an ``s3://`` address.
        ``-t etcd_list`` shows all snapshots, and a drill can test the copy in each
        destination.
      - Backups - snapshots of a restored cluster are named ``etcd-CLUSTER-ID-from-ID-TIME-REVISION.db``.
        Check scripts that parse these names.
      - Certificates - ``-t etcd_ca_rotate`` replaces the CA while the cluster serves,
        and ``etcd_force=renew_ca`` renews one that expires.
      - Certificates - ``etcd_cert_method`` uses your own files or a signing command,
        and peers can have another CA. ``etcd_client_cert_file`` names the certificate
        with which runs and timers connect.
      - Hardening - ``etcd_tls`` and ``etcd_authentication`` can be false for a new
        cluster, and be turned on later while it serves.
      - Hardening - etcd runs in a systemd sandbox, unless ``etcd_sandbox`` is false.
        ``etcd_firewall`` opens its ports in firewalld or ufw.
      - Installation - the collection can be installed from a git URL, on a controller
        that has Rust.
      - Inventory - Pigsty's variables ``cert_validity`` and ``proxy_env`` work, as
        do its tags ``register``, ``add_metrics``, ``deregister`` and ``rm_metrics``.
      - Inventory - hosts may have DNS names, ``etcd_seq`` is optional, and a cluster
        needs no group. ``etcd_name`` names a member; ``etcd_listen_address`` and
        ``etcd_peer_address`` are for NAT and for a separate peer network.
      - Inventory - sizes and durations may have units. Runs warn of unused variables
        that begin with ``etcd_``.
      - Modules - some names are clearer, and the old ones stay as aliases. The states
        ``alone``, ``aside`` and ``back`` are now ``force_new_cluster``, ``renamed``
        and ``restored``. The options ``aside_time``, ``note`` and ``rehearsal`` are
        now ``rename_time``, ``restore_record`` and ``strict_check``. ``etcd_force=found``
        is now ``bootstrap``.
      - Output - runs end with a summary, and suggested commands repeat your ``-i``
        options. Modules return ``refusals``, with stable codes.
      - Packages - apt and unattended-upgrades no longer upgrade a member's packages
        of etcd, and needrestart does not restart it. ``etcd_hold_packages=false``
        turns that off.
      - Recovery - ``etcd_force=root_password`` resets a lost root password.
      - Status - ``-t etcd_usage`` shows what fills a database, how it has grown,
        and what would make room.
      - Status - it also checks free disk space, scheduled jobs, logins, and the certificates
        and files of applications.
      - Zones - with ``etcd_zone`` on the hosts, the plan and the status say when
        losing one zone would cost the quorum.
      release_summary: "This release adopts existing clusters, also those of Kubernetes,
        keeps encrypted backups off site, and restores to a point in time. It\nsets
        up monitoring, patches and reboots hosts, and sets keys from plays. It also
        has security fixes, so upgrade every cluster.\n\nThe variables, tags, playbooks,
        module options and snapshots of earlier releases keep working. You can upgrade
        directly from each:\n\n- From **0.1.0 or 1.0.0**, members get new certificates,
        a restricted peer port and a sandbox. They **restart one at a time**, the
        leader\n  last. Applications in ``etcd_consumers`` get new certificates, and
        are reloaded or restarted if they need that.\n- The **later build of 1.0.0**,
        which has the playbook ``quorum.etcd.etcd_adopt``, has made those changes
        already. Its unit and default\n  configuration stay the same, so they cause
        no restart.\n\nTo upgrade:\n\n1. Install the collection with ``--force``,
        on every controller. Do not run an earlier release on an upgraded cluster.\n2.
        Run ``quorum.etcd.etcd`` with ``--check --diff``. It shows the restarts, and
        the permissions that it would revoke: add those that you\n   have granted
        by hand to the inventory.\n3. Run ``quorum.etcd.etcd`` for all hosts, without
        tags. It updates the scheduled jobs too, and keeps the release of etcd. A
        cluster with\n   fewer than three voters does not serve during a restart:
        if Patroni uses it, run ``patronictl pause`` before, and ``patronictl resume``\n
        \  afterwards.\n4. If you have backups, run ``quorum.etcd.etcd_backup``, which
        takes one and so tests the destinations. First put all their settings into\n
        \  the inventory, because this playbook applies the defaults of variables
        that are not set.\n5. If you use the collection's alerts, run ``quorum.etcd.etcd_monitor``.
        The new rules need its timer on the members.\n6. Run ``quorum.etcd.etcd_status``,
        and read the security fixes below: some need a step of yours.\n\nFor an adopted
        cluster that you have not taken over, skip steps 2 and 3. If it has scheduled
        defragmentation, run\n``quorum.etcd.etcd_maintain -t etcd_maintain_conf``,
        with the schedule in the inventory.\n\nIf you have taken a cluster over from
        a unit with another name than ``etcd.service``,\nalso run ``quorum.etcd.etcd_adopt
        -t etcd_takeover`` again, which restarts nothing.\n"
      security_fixes:
      - Adoption (later build of 1.0.0) - members with http only on loopback got ``etcd_plain_clients``,
        so a member that joined later served http to the network. Such a join is now
        refused. Check the members that you have added, and remove that variable.
      - Adoption (later build of 1.0.0) - runs issued certificates for the old installer's
        keys, which applications may share. They now create a new key. If a member
        has such a certificate, delete its ``/etc/etcd/server.key``, and run ``quorum.etcd.etcd
        -t etcd_cert``.
      - Authentication - a mistake in ``etcd_users`` or ``etcd_roles`` is refused
        before the first change. It left a new cluster running without authentication.
      - Certificates - a host can no longer choose the host names in its certificate.
      - 'Diagnosis - its file no longer has stored values from the log, other users''
        passwords, or unknown variables and commands of drop-ins. Delete files that
        earlier releases wrote for clusters with ``log-level: debug``.'
      - Hosts - programs that root runs are no longer installed below a directory
        that another user can change.
      - Passwords - an application's user name ended with four digits of its password's
        hash. New passwords get numbered users, such as ``pg-main-00001``. Change
        the passwords in ``etcd_consumers`` to replace the old names.
      - Passwords - runs refuse to set one while etcd 3.4 and a newer release run
        together, because the members with 3.4 then accepted an empty password, even
        after their upgrade. If a cluster has ever been in that state, run ``quorum.etcd.etcd_recover``
        once.
      - Peer port - it accepts only members of the same cluster, except with etcd
        3.5.14. Before, it accepted every certificate of the CA, including those of
        applications, which are now valid only for clients. Before you go back to
        a collection without this fix, set ``allowed-hostname`` of ``peer-transport-security``
        to ``[]``, and apply that.
      - Permissions - users and roles that the inventory names lose the permissions
        and roles that it does not list. Before, they kept them.
    fragments:
    - 1.1.0.yml
    - features.yml
    - fixes.yml
    modules:
    - description: Sets or deletes one key, for plays that use community.general.etcd3
      name: etcd3
      namespace: ''
    - description: Opens the ports of a member in firewalld or ufw
      name: etcd_firewall
      namespace: ''
    - description: Installs, updates and removes the scheduled jobs of a member
      name: etcd_jobs
      namespace: ''
    - description: Stops and starts the control plane of Kubernetes on a host
      name: etcd_kubernetes
      namespace: ''
    - description: Sets, deletes and reads keys of an etcd cluster
      name: etcd_kv
      namespace: ''
    - description: Reboots the host of an etcd member without risk for its cluster
      name: etcd_reboot
      namespace: ''
    - description: Shows what fills the database of an etcd member or a snapshot
      name: etcd_usage
      namespace: ''
    plugins:
      callback:
      - description: One line for each step of the collection's roles
        name: brief
        namespace: null
      lookup:
      - description: Reads keys, for plays that use the lookup community.general.etcd3
        name: etcd3
        namespace: null
      - description: Reads keys of an etcd cluster
        name: etcd_kv
        namespace: null
    release_date: '2027-01-01'
  1.2.0:
    changes:
      bugfixes:
      - A cluster in another installer's containers that is full, has no quorum, or
        has expired certificates gets the steps by hand, instead of advice that goes
        in a circle between the recovery and the takeover.
      - A node of kubeadm that has a new address gets the steps by hand, instead of
        commands that are refused.
      - A recorder closes a gap in a destination with the changes in its base, if
        another member had recorded further before a compaction.
      - A recorder notices other data in the last revision of its timeline also if
        the member has compacted that revision, as a restored one has. Of two timelines
        that meet at one revision, the later one is read.
      - A static pod that is not like kubeadm's is no longer told to be taken over,
        which is refused.
      - A suggested restore or recovery repeats ``-e etcd_data`` and ``-e etcd_binary``,
        and has a placeholder for ``-e etcd_root_password``.
      - A suggested restore repeats the ``-e etcd_backup_identity`` of the run.
      - After a restore by hand that keeps the cluster ID, a recorder no longer continues
        a timeline in a destination that has ended at the same revision with other
        data.
      - Backups under the alarm NOSPACE no longer fail if the copy of another member
        has replaced theirs in a destination.
      - Expired certificates of another installer are named with their files, subjects,
        names and issuers.
      - The CRCs of a log are checked when its member and its position are read.
      - etcd - if the members that still have data are no quorum, or run already,
        it names the recovery instead of a start that times out.
      - etcd - no cluster is created in the emptied data directory of another installer's
        ``etcd.service``.
      - etcd - no cluster is created in the empty data directory of another enabled
        unit.
      - etcd - no host joins the members of another installer before their takeover.
        Such a run failed half way.
      - etcd - the endpoints in the summary of a run leave out members that stay learners.
      - etcd - the rotation of a CA no longer gets stuck if ``ca.crt`` has a byte
        order mark, or a comment that is not UTF-8.
      - etcd - with ``etcd_learner`` for all hosts, as by ``-e``, etcdctl and applications
        keep their endpoints, and the status does not suggest removing the voters.
      - etcd role - ``etcdctl`` of an archive is on the path of login shells, and
        needrestart restarts nothing during an installation.
      - etcd role - a restart is refused if a package has put another series of etcd
        under the running member.
      - etcd role - an untouched ``etcd.conf`` of a package is replaced, and check
        mode predicts missing packages and the creation after a removal.
      - etcd role - no cluster is created in the place of another installer's stopped
        member.
      - etcd_adopt - if no member runs, it no longer suggests deleting the inventory
        that describes them.
      - etcd_adopt - the unused member that a package starts is no longer described
        in place of the real one.
      - etcd_backup role - ``etcd_recording`` works without scheduled backups. Uploads
        do not wait for listings, and the status notices an emptied bucket.
      - etcd_backup role - snapshots are synced in parts, so that a member on the
        same disk waits less.
      - etcd_diagnose - a damaged database names the recovery instead of an upgrade,
        and "bad certificate" no longer has to mean another CA.
      - etcd_diagnose - a unit that does not exist is no longer called inactive.
      - etcd_diagnose - reads the unit and the log of another installer's member,
        whatever that unit is called.
      - etcd_info - a member in a crash loop no longer seems to have no data.
      - etcd_monitor role - comparing large databases does not hold up writes.
      - etcd_recover - a member that serves on a full disk is reported, and force-new-cluster
        is not offered for errors of the host.
      - etcd_recover - it no longer suggests restoring the database of a damaged member,
        which lacks the writes in the log.
      - etcd_recover - it no longer takes a cluster that a single host has started
        for the right one, while the others have other data.
      - etcd_recover - on new hosts, it names the restore, with the snapshot that
        was asked for, before the creation of an empty cluster.
      - etcd_recover - the default of ``etcd_root_password`` never replaces the password
        of another installer's cluster.
      - etcd_recover - without a quorum, it names the surviving data first, and says
        what a snapshot lacks.
      - etcd_recover - without a quorum, it no longer starts a member whose files
        are damaged. Such a start could erase a part of the log.
      - etcd_recover role - learners are not taken for voters, and a surviving one
        is restored from its database.
      - etcd_restore - a refused rollback no longer suggests repeating a complete
        restore, and a restore warns if the hosts take no backups.
      - etcd_restore - keys of Kubernetes that are put back without their namespace
        get a note if that is gone or Terminating, and the history of a deleted namespace
        no longer suggests commands for single objects.
      - etcd_restore - the rollback is offered only if it is possible, and a restore
        that is refused no longer suggests undoing the one before.
      - etcd_restore role - later data of a restored cluster is not passed over when
        kubeadm recreates the first cluster ID. Any member with room puts keys back,
        and a data directory keeps its label and ACL.
      - etcd_rm - if no member of the answering cluster is in the inventory, it no
        longer suggests a removal that is refused too.
      - etcd_service - a forced stop for an upgrade, a takeover or a reboot goes on
        if the leadership cannot be transferred, like a forced restart.
      - etcd_status - a static pod that was restored by hand to another directory
        no longer counts as a second member that could be removed.
      - modules - a call to a host that has lost power ends near ``etcd_timeout``,
        whatever the settings of SSH.
      - roles - a run that could undo or bypass ``group_vars`` which Ansible has not
        loaded is refused.
      major_changes:
      - '``quorum-etcd`` has commands for people, which need no Ansible: ``status``,
        ``ls``, ``get``, ``usage``, ``diff``, ``history``, ``backups``, ``verify``,
        ``export``, ``salvage``, ``backup``, ``record`` and ``put-back``. Releases
        have it as a file of its own, and ``cargo install`` builds it.'
      - etcd_recover - without a sound majority, it salvages the members' databases,
        logs and backups, and restores the result if that is complete. One that is
        only consistent or partial needs ``etcd_force=salvage``.
      minor_changes:
      - The private directory ``plugins/plugin_utils/_bin/ARCH`` of the tarball has
        ``quorum-etcd.xz`` instead of the executable and its links. For a copy of
        your own, or for a scanner, use ``xz --decompress --stdout``.
      - The tarball is smaller, because its executables are packed with xz. The controller
        unpacks each one once, into ``~/.ansible/quorum.etcd-builds``, or into a temporary
        directory if it cannot use that. ``QUORUM_ETCD_BUILD_CACHE`` names another
        place. Python needs its standard module ``lzma``, or else the program ``xz``.
      - '``quorum-etcd --help`` describes these commands, and ``quorum-etcd modules``
        lists the modules. Modules and programs keep their command lines.'
      - etcd_adopt - a member that is down is described from its unit and its data,
        with the cause from its log. The new state ``found`` returns variables without
        writing an inventory.
      - etcd_backup role - a destination with ``read_only`` is only restored from,
        as by a staging cluster.
      - etcd_info - ``host.supervised`` also describes the unit of another installer,
        and has the ``failure`` in the log of a member that is down.
      - etcd_info - ``host.supervised`` describes a member that another tool configures,
        such as a static pod.
      - etcd_info - the options ``examine`` and ``writes_after`` report damaged data
        and later writes.
      - etcd_member - ``standing_learners`` and ``max_learners`` let a voter join
        beside a member that stays a learner.
      - etcd_recover - for members in containers, it makes repaired data directories,
        and prints the steps that put them into use.
      - etcd_recover - it changes the peer URL of a static pod, or of another installer's
        member, whose host has a new address.
      - etcd_recover, etcd_restore - members that another installer runs with systemd
        are repaired and restored without a takeover. Their units, configuration and
        certificates are not changed.
      - etcd_recover, etcd_restore - with an inventory that only names hosts, they
        find the members of another installer, running or not.
      - etcd_restore - a warning says how many later writes the members' logs have,
        and how to keep them.
      - etcd_restore role - ``etcd_restore_key`` and ``etcd_restore_object`` select
        exact keys and objects. The undo of a row of the history covers only that
        row, and overwrites have one too. ``etcd_restore_time`` takes an age.
      - etcd_restore role - with ``etcd_restore_show_values``, objects of Kubernetes
        are YAML, and differences leave out ``managedFields``.
      - etcd_salvage - this new module makes a snapshot from damaged data directories.
      - etcd_service - the option ``keep_unit`` uses the unit of another installer
        as it is.
      - etcd_service - the states ``force_new_cluster`` and ``password_reset`` take
        the settings from the unit of another installer.
      - etcd_snapshot - ``state=verified`` returns ``applied_index``.
      - etcd_storage - the states ``saved``, ``exported`` and ``located`` read any
        kind of ``source``.
      - etcd_usage - with ``without_hash``, ``path`` may be the data directory of
        a stopped member.
      - playbooks - ``etcd_host_pattern`` names another group than ``etcd``, and Ansible's
        ``playbook_dir`` the directory with your variables. Suggested commands repeat
        both, and the options for login and vault.
      - roles - a run warns of tags and extra variables that it ignores, and gathers
        facts if a variable needs them.
      release_summary: "This release rescues any etcd, also without a backup or an
        inventory, and has a command line that looks into any cluster, snapshot or\nmoment.\n\nThe
        variables, tags, playbooks, module options, snapshots and recordings of earlier
        releases keep working. To upgrade from 1.1.0:\n\n1. Install the collection
        with ``--force``, on every controller.\n2. Run ``quorum.etcd.etcd`` with ``--check
        --diff``, and then without. It replaces ``/usr/local/bin/quorum-etcd`` and
        updates the\n   scheduled jobs, and the recorders restart. Members restart
        only if the plan says so.\n\nFor an adopted cluster that you have not taken
        over, run the playbook of each job instead, such as ``quorum.etcd.etcd_backup``.
        From an\nearlier release, follow the steps of 1.1.0 with this one.\n"
      security_fixes:
      - jobs - settings in ``/etc/etcd`` that another user than root could have written
        are refused. An rpm may give that directory to ``etcd``.
    fragments:
    - 1.2.0.yml
    - by-hand.yml
    - by-hand.yml
    - packed-executables.yml
    - rescue.yml
    - salvage.yml
    - seams.yml
    - what-was-meant.yml
    modules:
    - description: Makes a snapshot from the damaged data of etcd members
      name: etcd_salvage
      namespace: ''
    release_date: '2027-01-04'
  2.0.0:
    changes:
      breaking_changes:
      - A URL that checks a consumer must answer with valid HTTP, in which an empty
        line follows the status line and the headers. If a script answers with a status
        line alone, let it print the empty line too.
      - A new member whose data directory or WAL would be on tmpfs or ramfs is refused,
        also in a restore or a recovery. Mount a disk there, or set ``etcd_data``
        or ``wal-dir`` to a directory on one. Members that have their data there already
        keep running.
      - 'An application''s file that has a password, and that every user can read,
        is closed to other users, and the application reads it again as after any
        change. If the application might then be unable to read it, the run is refused:
        set ``group`` and ``mode`` of its ``endpoints``. ``mode: ''0644''`` keeps
        it open.'
      - An archive is no longer fetched from a server without ``SHA256SUMS``. Append
        ``#sha256=DIGEST`` to the URL in ``etcd_archive``, or set that to the path
        of a file that you have fetched.
      - If two inventories share a CA, and their clusters have the same name, ``quorum.etcd.etcd``
        is refused for the second one, because each would accept the other's members
        as peers. Set ``etcd_pki_dir`` for it, copy ``ca/ca.crt`` and ``ca/ca.key``
        there, and run ``-t etcd_ca_rotate``. Run any playbook once for an existing
        cluster before you create another one beside it, so that it is known.
      - In an inventory of Pigsty, a new cluster needs ``etcd_root_password``, because
        Pigsty's other roles would not know a random one.
      - No cluster is created with etcd 3.5.0 to 3.5.2, which can lose data. Set ``etcd_version``
        and ``etcd_archive`` to a later release.
      - The autopilot takes the place of the units ``etcd-metrics`` and ``etcd-defrag``.
        Run ``quorum.etcd.etcd``, or for the members of another installer ``quorum.etcd.etcd_monitor
        -t etcd_autopilot``, which moves their settings to it. Their variables and
        metrics stay. In your own scripts and drop-ins, name ``etcd-autopilot`` instead.
      - The controller no longer unpacks the executable into a temporary directory
        when it cannot use ``~/.ansible/quorum.etcd-builds``, or when root has another
        user's ``HOME``. Set ``QUORUM_ETCD_BUILD_CACHE`` to a directory of your own.
      - The controller no longer unpacks the executable with the program ``xz``. Run
        Ansible with a Python that has the standard module ``lzma``.
      - The controller's directories of secrets and snapshots get a ``.gitignore``.
        To commit a ``ca.key`` right after ``ansible-vault encrypt``, use ``git add
        --force``. If you have committed plain keys, remove them with ``git rm --cached``,
        and rotate the CA.
      - 'The modules that are only parts of the roles are private, and can change
        in any release: ``etcd_adopt``, ``etcd_backup``, ``etcd_consumer``, ``etcd_diagnose``,
        ``etcd_firewall``, ``etcd_inventory``, ``etcd_jobs``, ``etcd_monitor``, ``etcd_password``,
        ``etcd_perf``, ``etcd_plan``, ``etcd_preflight``, ``etcd_reboot`` and ``etcd_resolve``.
        Call the roles instead.'
      - 'With etcd 3.5.14, which cannot check the names of peers, ``quorum.etcd.etcd``
        is refused: upgrade etcd, or add ``peer-transport-security: {allowed-hostname:
        []}`` to ``etcd_config_extra``.'
      - 'With your own certificates for peers from the CA of clients, ``quorum.etcd.etcd``
        is refused until the inventory says which of them belong to members: add ``peer-transport-security:
        {allowed-cn: [NAME]}`` or ``{allowed-hostname: [NAME]}`` to ``etcd_config_extra``.
        ``{allowed-hostname: []}`` keeps the peer port open to all of them. Clusters
        that were taken over are not affected.'
      - '``-t etcd_ca_rotate`` is refused while git tracks ``ca.key``, because the
        new key is not encrypted. Run ``git rm --cached`` for it first.'
      - '``etcd_root_password`` no longer defaults to ``Etcd.Root``. A new cluster
        gets a random password, in ``files/pki/passwords/CLUSTER``. For a cluster
        that has the old default, ``quorum.etcd.etcd`` is refused: run it once with
        ``-e etcd_root_password_previous=Etcd.Root`` to get a random one, or add ``etcd_root_password:
        Etcd.Root`` to the inventory. Status, backups, restores and recoveries work
        as before.'
      - '``put-back --until``, ``etcd_restore_until`` and ``until_revision`` of ``etcd_keys``
        no longer put back a missing key whose later history is compacted and not
        recorded, because a client may have deleted it again. They list such keys,
        and fail. To put back every missing key, leave that option out.'
      - '``quorum-etcd export`` and ``salvage``, ``path`` of ``etcd_snapshot`` and
        ``dest`` of ``etcd_storage`` refuse a name for a plain snapshot that ends
        with ``.age``, ``.zst``, ``.gz``, ``.tar``, ``.yaml`` or the like, because
        the file never had that form. End the name with ``.db``; the message has the
        command that packs the file afterwards.'
      - 'etcd - members run etcd''s compact hash check, from etcd 3.5.10 on. The first
        run after this upgrade restarts them one by one. Run ``etcd_status`` before:
        members whose data differs already raise the alarm CORRUPT at their next compaction.
        To keep the configuration as it is, set ``etcd_config_extra: {experimental-compact-hash-check-enabled:
        null}``.'
      - 'etcd - to have no scheduled backups, as before, set ``etcd_backup_schedule:
        false``; for no drills, ``etcd_drill_schedule: false``. Backups write keys
        below ``/quorum.etcd/backup/``.'
      - etcd_auth - ``numbered_users`` is true by default, so the names of new users
        show nothing of their passwords. Existing users stay until their passwords
        change. Without ``username``, ``etcd_consumer`` finds the name by logging
        in; where it cannot, pass it the name from ``auth.consumers``.
      - 'etcd_backup - a new bucket, SSH host or network mount in ``etcd_backup_copy_to``
        needs ``recipients``, ``server_side_encryption`` or ``plain: true``. Installed
        destinations go on; add ``plain: true`` to them before you set up their cluster
        on new hosts.'
      - etcd_backup - older snapshots are deleted before ``etcd_backup_keep`` is reached
        if they take more than half of the available space of a file system that has
        etcd or ``/``, or room that etcd needs. To keep them all, move ``etcd_backup_dir``
        to a disk of its own first.
      - 'etcd_backup, etcd_maintain, etcd_monitor - a job or a setting that the inventory
        does not name stays as it is installed, as with role ``etcd``. To remove a
        job, set its variable to ``false``; to end copies, ``etcd_backup_copy_to:
        []``; to get a default back, write it into the inventory.'
      - etcd_remove - a run without ``-l`` that would remove several clusters is refused,
        also with ``etcd_clean``. Select one with ``-l``, or add ``-l all``.
      - quorum-etcd - ``ETCDCTL_DISCOVERY_SRV``, ``ETCDCTL_AUTH_JWT_TOKEN`` and, with
        ``ETCDCTL_API=2``, the variables of the v2 API are refused, because ignoring
        them could reach another cluster. Unset them, and use ``--endpoints`` and
        ``--user``. An empty ``--endpoints``, ``--cacert``, ``--cert`` or ``--key``
        is refused too, and so is a password both in ``--user`` and in ``--password``;
        leave it out.
      - quorum-etcd - ``backup`` and ``record`` refuse a ``--to`` off the machine
        without ``--recipient``, the store's encryption or ``--plain``. Add one of
        them to your scripts and units when you replace the program.
      - quorum-etcd - ``export`` has the keys of a cluster with 50,000 keys or more
        in the order of their last changes, like those of a snapshot. Sort its lines
        if a script relies on their order.
      - quorum-etcd - ``undo`` is null in the JSON of ``diff`` if it would rewind
        the control plane of Kubernetes, and in that of ``history`` for a namespace
        that is still Terminating, or a row after a lost segment. Check for null before
        you run it.
      - quorum-etcd - an archive with several snapshots is refused, instead of reading
        the first. Unpack it, and name the one you want.
      - quorum-etcd - on a member, ``AWS_PROFILE`` or ``AWS_WEB_IDENTITY_TOKEN_FILE``
        comes before the keys of the member's own bucket, as ``AWS_ACCESS_KEY_ID``
        does. Unset it if it is meant for other programs.
      - quorum-etcd - the YAML of ``get`` lacks the fields that ``kubectl apply``
        would refuse, such as ``uid``. Add ``--as-stored`` to a script that reads
        them. ``-o json`` is unchanged.
      - quorum-etcd, etcd_keys - a data directory whose log is damaged or elsewhere
        is refused, as is one with later writes in its log on a machine without etcd.
        Run the ``quorum-etcd salvage`` that the message gives, and read its snapshot.
        To read the database without its log, copy ``member/snap/db`` to a file elsewhere.
      - quorum-etcd, etcd_restore - a key or a prefix that begins with ``escaped:``
        is read as escaped bytes. For a key that really begins with that word, write
        it twice.
      bugfixes:
      - A destination such as ``gs://BUCKET`` or ``sftp://HOST/DIR`` is refused with
        the forms that work. It was taken for a directory on a host named ``gs`` or
        ``sftp``.
      - A listing of a bucket that is truncated without a token, repeats a page, or
        is another document is an error. It was taken for complete.
      - A restore raises revisions also with a tool before etcd 3.5.10, so the refusal
        ``revision_goes_back`` is gone. The steps that ``export`` and ``salvage``
        print raise them too.
      - A restore saves the keys of the v2 API, which no snapshot has, to ``DATA_DIR.v2store.TIME.json``
        on each member. It only warned.
      - A tar with a huge name no longer fills the memory.
      - An object in an archive storage class such as Glacier is reported as that,
        with the command that restores it.
      - Backups into the same directory take turns. One could delete the new snapshot
        of another, which then blamed the disk.
      - Data in a renamed directory is named, with the commands that put it back,
        before a restore or an empty cluster is advised.
      - If WAL files fill a member's disk, the status and a failed start say so. If
        etcd rejects its settings, that line of its log is quoted.
      - Putting keys back is no longer slow when other clients write many of them.
      - SIGHUP, SIGINT, SIGQUIT and SIGTERM no longer leave hidden copies of the data
        beside the target of an export, a salvage, a backup or a drill. The next run
        removes what SIGKILL has left.
      - The mask that keeps a package from starting its own server is removed again,
        also after an interrupted run.
      - The members that a restore by etcd 3.4 leaves in the database no longer count
        as members.
      - The recorder compares hashes when it resumes. After a restore by hand that
        repeated its last change, it continued the old timeline, with wrong values.
      - The time to read many keys of a running cluster no longer grows with their
        square.
      - Unpacking or copying a large snapshot on the disk of a member no longer holds
        up its writes.
      - With etcd 3.4 or 3.5, authentication and the alarm ``NOSPACE``, the release
        of a lock or a claim was not applied by a member that had restarted since
        the alarm, so its revisions differed from those of the others. ``quorum.etcd.etcd_status``
        finds such a member.
      - '``quorum-etcd`` on a member reads a prefix in its own bucket, as in ``backups
        s3://BUCKET/PREFIX``, also when the item of ``etcd_backup_credentials`` has
        that prefix as its ``path``.'
      - etcd, etcd_recover - the steps after a lost CA also work if hosts have lost
        their data too.
      - etcd_adopt, etcd_recover - name the cause of a crash loop of another installer's
        unit also while its next start is under way.
      - etcd_backup - a run without the variables of an earlier one no longer shortens
        the retention, ends copies, or removes the recorder.
      - etcd_backup, etcd_snapshot, quorum-etcd - retention keeps the last snapshots
        and the last recorded state of a cluster that has lost its data and kept its
        ID, until a person removes them. The status is critical meanwhile.
      - etcd_recover - a snapshot is saved before the recovery from NOSPACE compacts,
        if a host has room for it.
      - etcd_recover - finds a database that was moved aside by itself, and starts
        no log with the database of an empty start. etcd skipped the first writes
        of that log.
      - etcd_recover - finds a renamed data directory also if its database is damaged,
        or beside data that was restored by hand.
      - etcd_recover - makes room in a full database whose alarm was disarmed by hand.
        It reported no problems.
      - etcd_recover - no longer replaces the only member that has acknowledged writes,
        after the others got older databases, or went on without it after a restore
        by hand or force-new-cluster. You choose whose data stays.
      - etcd_recover - no longer takes an old copy of the database for the data of
        another installer's member that was restarted or restored since.
      - etcd_recover - salvages a single member whose database is ahead of its log.
        It waited for that member, and offered to replace it.
      - etcd_recover - uses the certificate of another installer's member also if
        its CA is ``/etc/etcd/ca.crt``.
      - etcd_recover - with ``etcd_force=salvage`` and a snapshot, it salvages stopped
        members, and no longer starts them first.
      - etcd_remove - the last snapshot has the writes that were acknowledged between
        it and the stop of the members, also with ``etcd_clean``.
      - etcd_restore - a snapshot without keys, or whose last deletions were compacted,
        is restored with the right revision.
      - etcd_restore - promises no rollback if most hosts have no data, and a refused
        rollback names the data that is left.
      - etcd_salvage - tries the backup that was taken last before those with higher
        revisions, as the command line does. After a restore by hand, the log continues
        only that one.
      - etcd_status, quorum-etcd status - members with different data, and members
        that form several clusters, are critical.
      - quorum-etcd - ``diff`` no longer offers to rewind a running control plane
        of Kubernetes.
      - quorum-etcd - ``export`` and ``salvage`` no longer replace a file that appears
        under their target's name while they run.
      - quorum-etcd - ``history --exact`` of a cluster reads the versions of its key,
        instead of the whole database.
      - quorum-etcd - a second ``--endpoints`` adds to the first, as for etcdctl.
      - quorum-etcd - the printed steps of a restore have a line for each member,
        also for one whose name etcd has not saved.
      - quorum-etcd - without root, a member or a node of Kubernetes names the key
        that cannot be read, and can ask other clusters.
      - quorum-etcd status - it reports the certificates of servers that expire soon,
        old backups and, on a member, full disks and stopped timers.
      - quorum-etcd status - the advice for a cluster that has lost its quorum needs
        neither a quorum nor Ansible.
      - quorum-etcd, etcd_keys - a data directory is read with the writes that only
        its log has, also through its ``member/snap/db`` or in a tar. They were missing
        after a crash.
      - quorum-etcd, etcd_restore - a namespace of OpenShift has its objects in ``/kubernetes.io``
        and in ``/openshift.io``.
      - quorum-etcd, etcd_restore - a snapshot that is packed with bzip2, xz, lz4,
        7z or another tool is no longer called unusable. The message names the form,
        and the command that unpacks it.
      - quorum-etcd, etcd_restore - the history shows the changes after a lost segment,
        and names the gap.
      - quorum-etcd, etcd_restore - the undo that ``diff``, ``history`` and ``-t etcd_history``
        print no longer overwrites or deletes what was written later, also after a
        restore. It lists those keys, in the result as ``changed_later``.
      - salvage - a log that etcd has repaired after a torn write is no longer called
        damaged.
      - salvage - a member's database is kept if the log has another history.
      - salvage - a result is complete only if its base and the log belong together,
        and no other file contradicts it. A backup from before a restore, a start
        after the log was deleted or cut, and files of another cluster gave "complete"
        without acknowledged writes.
      - salvage - a result is partial if it depends on a request that some patch releases
        of etcd deny, and others carry out.
      - salvage - if only a backup from before a restore is left, the whole log is
        applied to it. The result is partial.
      - salvage - so it is if that backup was put back as the member's database. A
        log that was moved aside, as to ``wal.bak``, is named, also by the recovery
        and the status.
      major_changes:
      - etcd - members get hourly snapshots and a weekly restore drill with no variable
        set, existing clusters at their next run, and adopted ones with their takeover.
        On a disk that they share with etcd or the system, the snapshots are limited
        in bytes too, and leave the room that etcd needs for its quota and a defragmentation.
      - 'etcd - members get the autopilot, a job that checks the cluster each minute,
        makes room within the quota, and replaces a damaged member. It sends its findings
        to ``etcd_notify``, and calls ``etcd_heartbeat_url`` while all is well. ``etcd_autopilot:
        observe`` leaves out the repairs.'
      minor_changes:
      - Backups and recordings - ``gs://BUCKET/PREFIX`` is in Google Cloud Storage,
        and ``az://CONTAINER/PREFIX`` in Azure Blob Storage.
      - Backups and recordings - a profile of AWS or a web identity can log in to
        S3.
      - The status of the playbook, of the command line and of the metrics comes from
        one set of checks. Each finding has a ``code``, ``not_checked`` names the
        checks that lacked their facts, and the metric ``etcd_status_finding`` has
        the level of each check.
      - '``--max-size`` reads sizes like ``etcd_backup_max_size``, so ``GB`` means
        GiB, and ``1.5GB`` is valid. The default grows from 16 GB to 16 GiB. No variable
        changes its meaning.'
      - '``quorum-etcd -v`` shows each request, command and decision, without secrets.
        With ``-vvv``, the result of each module has these lines as ``trace``.'
      - etcd_recover - a cluster whose members all have new addresses comes back with
        its data in one run.
      - etcd_recover - if several hosts each have a cluster of their own, ``etcd_recover_from``
        chooses the one that the others join.
      - etcd_remove - a cluster that is down gets its last snapshot from the members'
        data, if a majority has it.
      - etcd_restore - a generated root password stays through a restore, so a snapshot
        can be restored onto new hosts without its password.
      - etcd_snapshot - ``state=replayed`` saves a stopped member with the writes
        that only its log has.
      - etcd_status - ``etcd_status_json`` names a file for the results as JSON.
      - etcd_status - with ``etcd_status_strict=warning``, the run fails for warnings
        too.
      - quorum-etcd - JSON lines, the JSON of etcdctl, and another cluster are sources
        for ``--from``.
      - quorum-etcd - ``--at`` reads a snapshot that is later than the end of the
        recording beside it.
      - quorum-etcd - ``--encryption-config`` decrypts the values of Kubernetes, and
        ``export --format yaml`` writes a namespace for ``kubectl apply``.
      - quorum-etcd - ``--help`` of a command explains its own flags, and ``--help-all``
        the shared ones too.
      - quorum-etcd - ``backups --max-age`` fails if the newest backup is older, and
        ``diff --exit-code`` if keys differ.
      - quorum-etcd - ``history`` goes on with backups where the cluster is compacted.
      - quorum-etcd - ``top`` shows who writes how much, and ``grep`` finds a pattern
        in keys and values.
      - quorum-etcd - a directory or a bucket with the snapshots of k3s, RKE2 or a
        cron job is a source for ``backups``, ``verify`` and ``--at``.
      - quorum-etcd - endpoints may be Unix sockets, load balancers, gRPC proxies,
        or only a port as in ``:2379``.
      - quorum-etcd - keys and prefixes may have any bytes, or be written as ``ls``
        shows them. Printed commands name such keys exactly.
      - quorum-etcd - resources have all short names of kubectl, and custom ones the
        names of their definitions.
      - quorum-etcd - the command ``autopilot`` makes room and sends messages for
        a cluster that is known by its endpoints.
      - quorum-etcd, etcd_restore - a snapshot in an archive is found by its content,
        also beside the ``._`` files of macOS, or packed once more.
      release_summary: "This release is safe with no variable set: clusters get a
        random root password, hourly snapshots, and an autopilot that makes room,\nreplaces
        a damaged member, and tells you. The command line answers who writes how much
        and where a value is used, and gives back a\nnamespace of Kubernetes.\n\nSnapshots,
        recordings, their copies, the CA and adopted inventories of earlier releases
        keep working. To upgrade from 1.2.0:\n\n1. Install the collection with ``--force``,
        on every controller, and run ``quorum.etcd.etcd_status``.\n2. Run ``quorum.etcd.etcd``
        with ``--check --diff``, and then without. The members restart one by one.
        For a cluster with the old\n   default password, add ``-e etcd_root_password_previous=Etcd.Root``,
        or ``etcd_root_password: Etcd.Root`` to the inventory.\n\n``docs/reference/upgrade_to_2.md``
        has all steps on one page, also those for your own plays and scripts.\n"
      removed_features:
      - In a checkout, replace ``make check`` with ``make lint``, and ``make scenarios``
        with ``make journeys``.
      - Replace ``etcd_force=found`` with ``etcd_force=bootstrap``. The commands in
        ``refusals`` name ``bootstrap`` too.
      - Replace ``quorum-etcd etcd-backup --newest`` with ``quorum-etcd backups -o
        json`` or ``quorum-etcd verify``.
      - The module ``etcd_metrics`` is removed. Run the playbook ``quorum.etcd.etcd_monitor
        -t etcd_metrics`` instead.
      - etcd_auth - replace the option ``previous_password`` with ``previous_passwords``.
      - etcd_data - replace the state ``aside`` with ``renamed``, the state ``back``
        with ``restored``, and ``aside_time`` with ``rename_time``.
      - etcd_inventory - the option ``passwords``, the options for planning, and the
        former names of results are removed. Call the roles instead.
      - etcd_service - replace the state ``alone`` with ``force_new_cluster``.
      - etcd_snapshot - replace ``aside_time`` with ``rename_time``, ``note`` with
        ``restore_record``, and ``rehearsal`` with ``strict_check``.
      security_fixes:
      - A cluster no longer gets a root password that the manual prints, and ``git
        add`` no longer stages the key of the CA, keys and passwords of applications,
        or fetched snapshots.
      - Certificates - a client gets a new key when its CA changes. Before, a copy
        of its old key still worked after a rotation, together with the new certificate.
        If you hand out the files of applications yourself, include ``client.key``.
    fragments:
    - 2.0.0.yml
    - autopilot.yml
    - client-keys.yml
    - clouds.yml
    - default-backups.yml
    - exit-codes.yml
    - health-checks.yml
    - libraries.yml
    - log.yml
    - nospace-release.yml
    - old-names.yml
    - one-cache.yml
    - outvoted.yml
    - questions.yml
    - removals-and-repairs.yml
    - root-password.yml
    - safe-choices.yml
    - salvage-order.yml
    - salvage-proof.yml
    - store-keys.yml
    - undo.yml
    - written-files.yml
    modules:
    - description: Private \- Keeps the root password of an etcd cluster on the controller
      name: etcd_password
      namespace: ''
    release_date: '2027-01-10'
