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
