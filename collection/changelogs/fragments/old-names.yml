---
breaking_changes:
  - >-
    The modules that are only parts of the roles are private, and can change in any release: ``etcd_adopt``, ``etcd_backup``,
    ``etcd_consumer``, ``etcd_diagnose``, ``etcd_firewall``, ``etcd_inventory``, ``etcd_jobs``, ``etcd_monitor``,
    ``etcd_password``, ``etcd_perf``, ``etcd_plan``, ``etcd_preflight``, ``etcd_reboot`` and ``etcd_resolve``. Call the roles instead.
removed_features:
  - The module ``etcd_metrics`` is removed. Run the playbook ``quorum.etcd.etcd_monitor -t etcd_metrics`` instead.
  - etcd_inventory - the option ``passwords``, the options for planning, and the former names of results are removed. Call the roles instead.
  - etcd_auth - replace the option ``previous_password`` with ``previous_passwords``.
  - etcd_data - replace the state ``aside`` with ``renamed``, the state ``back`` with ``restored``, and ``aside_time`` with ``rename_time``.
  - etcd_service - replace the state ``alone`` with ``force_new_cluster``.
  - etcd_snapshot - replace ``aside_time`` with ``rename_time``, ``note`` with ``restore_record``, and ``rehearsal`` with ``strict_check``.
  - Replace ``etcd_force=found`` with ``etcd_force=bootstrap``. The commands in ``refusals`` name ``bootstrap`` too.
  - Replace ``quorum-etcd etcd-backup --newest`` with ``quorum-etcd backups -o json`` or ``quorum-etcd verify``.
  - In a checkout, replace ``make check`` with ``make lint``, and ``make scenarios`` with ``make journeys``.
