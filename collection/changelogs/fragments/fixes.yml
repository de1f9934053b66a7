---
security_fixes:
  - >-
    Peer port - it accepts only members of the same cluster, except with etcd 3.5.14. Before, it accepted every certificate of the CA,
    including those of applications, which are now valid only for clients. Before you go back to a collection without this fix, set
    ``allowed-hostname`` of ``peer-transport-security`` to ``[]``, and apply that.
  - >-
    Certificates - a host can no longer choose the host names in its certificate.
  - >-
    Passwords - runs refuse to set one while etcd 3.4 and a newer release run together, because the members with 3.4 then accepted an empty
    password, even after their upgrade. If a cluster has ever been in that state, run ``quorum.etcd.etcd_recover`` once.
  - >-
    Passwords - an application's user name ended with four digits of its password's hash. New passwords get numbered users, such as
    ``pg-main-00001``. Change the passwords in ``etcd_consumers`` to replace the old names.
  - >-
    Permissions - users and roles that the inventory names lose the permissions and roles that it does not list. Before, they kept them.
  - >-
    Authentication - a mistake in ``etcd_users`` or ``etcd_roles`` is refused before the first change. It left a new cluster running without
    authentication.
  - >-
    Diagnosis - its file no longer has stored values from the log, other users' passwords, or unknown variables and commands of drop-ins.
    Delete files that earlier releases wrote for clusters with ``log-level: debug``.
  - >-
    Hosts - programs that root runs are no longer installed below a directory that another user can change.
  - >-
    Adoption (later build of 1.0.0) - members with http only on loopback got ``etcd_plain_clients``, so a member that joined later served
    http to the network. Such a join is now refused. Check the members that you have added, and remove that variable.
  - >-
    Adoption (later build of 1.0.0) - runs issued certificates for the old installer's keys, which applications may share. They now create a
    new key. If a member has such a certificate, delete its ``/etc/etcd/server.key``, and run ``quorum.etcd.etcd -t etcd_cert``.
bugfixes:
  - >-
    Upgrades - a run through sudo without ``/usr/local/bin`` in ``secure_path`` no longer downgrades members that were upgraded from
    packages. ``quorum.etcd.etcd`` repairs affected units, or names the next step. For a new host whose etcd is only on your ``PATH``, set
    ``etcd_binary``.
  - >-
    Upgrades - they work with ``listen-client-http-urls``, with Patroni 4.0.8 and 3.3.9, and on hosts without ``etcdutl``.
  - >-
    Backups - timers that 0.1.0 installed no longer fail after a run of ``quorum.etcd.etcd``. A backup that cannot start counts as failed.
  - >-
    Backups - timers follow changes of members, addresses, ports and the root password, and hosts that join get them.
  - >-
    Backups - retention orders snapshots by revision, so a wrong clock no longer deletes the newest ones. A lower ``etcd_backup_keep`` frees
    a full disk.
  - >-
    Backups - invalid destinations are refused before they are installed, and one that fails no longer stops the other copies.
  - >-
    Backups (later build of 1.0.0) - requests to a busy object store are retried, and unrelated objects no longer fail a listing.
  - >-
    Restores - a snapshot that exceeds the quota is refused, unless it was taken with the alarm ``NOSPACE``. So is a host that is configured
    for another address.
  - >-
    Restores (later build of 1.0.0) - ``latest`` and times no longer choose a snapshot of another cluster with the same name. If several
    fit, ``etcd_snapshot_cluster_id`` chooses. ``-t etcd_keys`` keeps to the quota and to the limits of requests.
  - >-
    Recovery - a member is no longer removed if it could not join again, as for lack of a certificate.
  - >-
    Maintenance - no playbook compacts at a revision that deletes a key and puts it again, at which etcd would lose that key.
  - >-
    Maintenance - defragmentation, snapshots, drills and upgrades check the free space first, and leave room for etcd's WAL.
  - >-
    Patroni - removals and restarts wait until it knows a member that stays up, which can take 330 seconds or more, and its old user is
    deleted only after its reload. Before, it could demote PostgreSQL. The gateway that it needs is now on in etcd 3.4 too.
  - >-
    Applications - the user of ``kube_apiserver`` gets the role ``root``, without which it cannot compact. ``roles: []`` in its ``user``
    withholds that.
  - >-
    Applications - a file with your own settings is no longer replaced or deleted, and ``check`` works with ``https`` URLs.
  - >-
    Members - an idle cluster with many keys no longer counts as in use. One with watchers or writes does.
  - >-
    Members - with etcd before 3.5.20, runs are no longer refused after a member has moved to another address.
  - >-
    Members - a quota without its unit, such as ``8``, is refused. It made every write fail.
  - >-
    Hosts - runs no longer replace or delete files that the collection has not written, such as your own ``etcd-backup.timer``. They refuse,
    and ``etcd_force=overwrite`` replaces the file and keeps a copy.
  - >-
    Hosts - services with ``Requires=etcd.service`` or ``BindsTo=etcd.service`` no longer stay stopped after an upgrade or a restore.
  - >-
    Hosts - enabled units, installed packages and new directories survive a power cut right after a run.
  - >-
    Hosts - runs work with the drop-ins of LXC and Incus, and with the strategy ``mitogen_linear``. The default ``etcd_packages`` covers
    ``dnf`` and ``zypper``.
  - >-
    Status - losing the last spare voter is critical, so ``etcd_status_strict`` now fails with one of three members down.
  - >-
    Playbooks - they fail if the inventory is empty or unreadable, or if ``-l`` selects no member. Before, they succeeded and did nothing.
  - >-
    Monitoring - ``EtcdLeaderChanges`` no longer fires for restarts. Scrape targets are valid with IPv6, and those of removed members are
    deleted.
  - >-
    Adoption (later build of 1.0.0) - after a takeover, an old unit with another name can no longer start on the member's data. Runs also
    recognize another installer while its member is down.
  - >-
    Certificates (later build of 1.0.0) - with ``etcd_cert_remote_src``, members follow renewals in place. Runs connect with P-521 keys and
    with certificates that are their own CA.
  - >-
    Modules - the defaults of ``group/quorum.etcd.etcd`` reach ``etcd_cert``, ``etcd_conf``, ``etcd_data`` and ``etcd_inventory`` again. The
    result ``archive`` of ``etcd_diagnose`` is plain base64, as documented.
