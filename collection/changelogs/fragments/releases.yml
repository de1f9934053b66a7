---
bugfixes:
  - etcd_backup - scheduled backups, drills and ``-t etcd_fetch`` work with the settings and results that release 0.1 wrote on hosts. Before,
    a run of ``quorum.etcd.etcd`` made all of them fail. If that has happened, run it again, and then ``quorum.etcd.etcd_backup``.
  - etcd_backup - a backup or drill that cannot start counts as a failed one, in the status and in the metrics.
  - etcd_backup - ``quorum-etcd etcd-backup --newest`` prints the fields of the snapshot at the top level too, as release 0.1 did.
  - "``--list-tags`` shows all tags of role ``etcd`` again."
  - "``etcd_pki_dir`` and ``etcd_fetch_dir`` are defined after their roles again."
  - The defaults of ``group/quorum.etcd.etcd`` reach ``etcd_cert``, ``etcd_conf``, ``etcd_data`` and ``etcd_inventory`` again. Each module
    takes those for which it has an option.
  - In a task outside of the roles, messages name the options of the module instead of variables of the roles.
minor_changes:
  - "To upgrade from an earlier release, run ``quorum.etcd.etcd``. The unit has changed, so it restarts the members, one at a time. If you have
    schedules, then run ``quorum.etcd.etcd_backup`` and ``quorum.etcd.etcd_maintain -t etcd_maintain_conf``, which update their units."
  - Pigsty's tags ``register``, ``add_metrics``, ``deregister`` and ``rm_metrics``, and its variables ``cert_validity`` and ``proxy_env``,
    have the same effect as there. ``etcd_cert_validity`` takes precedence.
deprecated_features:
  - etcd_inventory - the options of release 0.1 work again, and are deprecated. Use ``secrets`` instead of ``passwords``, and
    ``quorum.etcd.etcd_plan`` instead of ``clusters``, ``observed``, ``outside``, ``starts``, ``restarts``, ``removal``, ``restore``,
    ``restored``, ``foretold`` and ``recovery``.
