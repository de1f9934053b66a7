---
minor_changes:
  - etcd_conf, etcd_metrics, etcd_monitor - the option ``foreign_files`` says what happens to files that the collection has not written.
  - etcd_conf - the option ``reserved`` applies that to files which a job writes later, such as its metrics.
  - etcd_release - files and links that it replaces in ``bin_dir`` are kept as ``NAME.TIME~``.
  - With ``etcd_firewall``, runs open the ports of members in firewalld or ufw. Without it, they name a closed port before a member is created.
security_fixes:
  - Releases and timers are no longer installed below a directory that another user than root can change, such as an ``/opt/etcd`` that belongs to ``etcd``.
bugfixes:
  - No role replaces, hides, deletes or disables a unit, file or link that the collection has not written, such as your own
    ``etcd-backup.timer``. It is refused, and ``etcd_force=overwrite`` replaces it and keeps a copy. A removal leaves it in place.
  - A directory that the user ``etcd`` cannot enter on the way to its data, log or executable is named before a member starts or stops.
  - Another ``etcd_data`` or ``wal-dir`` for an existing member is reported as a changed setting, with the commands that move the data.
  - A member is no longer restarted if fapolicyd would keep it from starting again.
  - The variable ``quorum_etcd_cache_dir`` also applies where sudo requires a terminal, and a file system mounted ``noexec`` is named.
  - Units stay enabled after a power cut right after the run.
  - The first installation no longer asks you to create the group ``etcd``.
  - An ``etcd_backup_dir`` that exists keeps its owner and mode.
  - An application with ``state=absent`` keeps a certificate that the collection has not issued.
