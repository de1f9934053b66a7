---
minor_changes:
  - >-
    etcd role - installs, updates and repairs the backups, drills and defragmentation that the inventory names, and monitoring with the new
    variable ``etcd_monitoring``. ``false`` as a schedule removes a job. The new tag ``etcd_jobs`` selects this step, and the new module
    ``etcd_jobs`` does it. A variable that is not set keeps its installed value.
  - etcd_status role - reports what a run of role ``etcd`` would change or refuse, also in jobs, users and on monitoring hosts.
  - etcd_conf - the new option ``certificate`` requests a certificate in the same call.
  - etcd_service - the new option ``serving_config`` sets keys of the configuration once the member serves.
bugfixes:
  - etcd role - the summary has restarts, jobs, monitoring hosts, and all rounds of a move to TLS or a rotation of the CA.
  - etcd role - another name of a host no longer renames its member unasked. The run is refused, and names the ``etcd_name`` to set.
  - etcd, etcd_remove roles - the scrape target of a member that was lost, or removed with ``etcd_rm_members``, is deleted.
  - etcd_adopt role - after a takeover, drills run as the user ``etcd``.
