---
security_fixes:
  - "A member that would be more open than the others no longer joins without ``etcd_force=weaken``. Adoption wrote ``etcd_plain_clients`` for
    members with http on loopback, and a member that was added then served all keys to the network: check such members, and remove the variable."
  - "Only keys that were generated on their host get certificates. A key of another installer, which applications may share, is replaced with
    its next certificate. If runs have already issued one for it, delete ``/etc/etcd/server.key`` and run ``-t etcd_cert``."
bugfixes:
  - "Another installer is recognized by its manifest or unit while its member is down. Runs no longer start such a member with their own unit."
  - "A series in ``etcd_version`` has the keys of its newest release, such as ``tls-min-version`` in 3.5."
  - "etcd_adopt - checks the inventory that it writes, leaves out settings that the running etcd ignores, and names k3s."
  - "etcd_upgrade - a missing ``etcdutl`` comes from a release archive, before any member stops."
  - "With ``etcd_cert_remote_src``, a member follows certificates that are renewed in place. ``etcd_cert`` has the option ``link`` for that."
  - "etcd_monitor - members whose metrics no other host can read are refused."
  - "Takeovers, upgrades and restores no longer leave the services stopped that have ``Requires=etcd.service``."
  - "A run warns of the names that a member loses when an issued certificate replaces that of another installer."
  - "An old unit with another name than ``etcd.service`` could still be started after a takeover, and then took the data from the member. Run
    ``-t etcd_takeover`` again on such clusters, which replaces that unit and restarts nothing."
  - "etcd_recover - a member is no longer removed if it would get no certificate to join again."
  - "etcd_recover - a member is no longer removed if it would be refused as more open than the others when it joins again."
  - "A log or a key in etcd's settings that the user etcd cannot use is refused before a takeover, and before a configuration is written."
  - "etcd_adopt - a description after a takeover names the certificates that the members' links lead to."
  - "``-t etcd_ca_rotate`` needs ``etcd_force=in_use`` for the CA of a cluster that was taken over. It locked out the installer's clients."
  - "etcd_remove - warns of the keys of another installer that stay on the host."
  - "A member whose certificate is valid only for servers can be taken over, if it has another one for peers."
  - "Authentication is refused while a Patroni runs that cannot log in to the cluster's release of etcd. After the advised restart, it never connected."
  - "Status and backups work with RSA keys of 1024 to 8192 bits, as etcdctl does."
  - "A service with ``BindsTo=etcd.service`` starts again with the member. It stayed stopped after a takeover, an upgrade or a restore."
  - "A takeover warns that etcdctl then refuses options for endpoints and certificates in login shells, as in Kubespray's ``etcdctl.sh``."
  - "etcd_upgrade - the plan no longer names a change of a key that the configuration file has under its new name already."
  - "A takeover warns of the outage of a cluster with fewer than three voters."
  - "etcd_adopt - a description names the certificates that a takeover would refuse, and then recommends none."
  - "Only clusters with authentication get the warning about ``client-cert-auth``. It comes from ``etcd_inventory`` instead of ``etcd_conf``."
  - "etcd_backup - a downgrade or a rollback ends ``etcd_backup_window``. The backup that has to follow them could be skipped."
  - "etcd_restore - a rollback no longer calls the data of the restored cluster the previous data."
