---
minor_changes:
  - etcd_recover, etcd_restore - members that another installer runs with systemd are repaired and restored without a takeover. Their
    units, configuration and certificates are not changed.
  - etcd_recover, etcd_restore - with an inventory that only names hosts, they find the members of another installer, running or not.
  - etcd_adopt - a member that is down is described from its unit and its data, with the cause from its log. The new state ``found``
    returns variables without writing an inventory.
  - etcd_service - the option ``keep_unit`` uses the unit of another installer as it is.
  - etcd_info - ``host.supervised`` also describes the unit of another installer, and has the ``failure`` in the log of a member that is down.
  - etcd_recover - it changes the peer URL of a static pod, or of another installer's member, whose host has a new address.
bugfixes:
  - Expired certificates of another installer are named with their files, subjects, names and issuers.
  - etcd - no cluster is created in the emptied data directory of another installer's ``etcd.service``.
  - etcd_adopt - the unused member that a package starts is no longer described in place of the real one.
  - A suggested restore repeats the ``-e etcd_backup_identity`` of the run.
  - etcd_diagnose - a damaged database names the recovery instead of an upgrade, and "bad certificate" no longer has to mean another CA.
  - etcd_recover - it no longer takes a cluster that a single host has started for the right one, while the others have other data.
  - etcd_recover - a member that serves on a full disk is reported, and force-new-cluster is not offered for errors of the host.
  - etcd_recover - the default of ``etcd_root_password`` never replaces the password of another installer's cluster.
  - A suggested restore or recovery repeats ``-e etcd_data`` and ``-e etcd_binary``, and has a placeholder for ``-e etcd_root_password``.
