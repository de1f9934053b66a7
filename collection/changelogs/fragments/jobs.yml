---
minor_changes:
  - >-
    etcd role - installs, updates and repairs the backups, drills and defragmentation that the inventory names, and monitoring with the new
    variable ``etcd_monitoring``. ``false`` as a schedule removes a job. The new tag ``etcd_jobs`` selects this step, and the new module
    ``etcd_jobs`` does it. A variable that is not set keeps its installed value.
  - etcd_status role - reports what a run of role ``etcd`` would change or refuse, also in jobs, users and on monitoring hosts.
  - etcd_status role - names drop-ins that change the schedule of a job, and members with different schedules for backups.
  - etcd_status role - names a monitoring host on which no server runs.
  - etcd_conf - the new option ``certificate`` requests a certificate in the same call.
  - etcd_service - the new options ``initial_cluster`` and ``serving_config`` set keys of the configuration before the first start of a
    member, and once it serves.
  - etcd_auth - with the new option ``if_enabled``, it changes nothing while authentication is disabled.
bugfixes:
  - etcd role - the summary has restarts, jobs, monitoring hosts, and all rounds of a move to TLS or a rotation of the CA.
  - >-
    etcd_status role - its advice for a timer that does not run no longer applies defaults, which could end copies or remove the job. Only
    a lost file on a member of another installer still needs the job's own playbook.
  - A changed schedule no longer starts a drill or a defragmentation at once, and a timer that is only enabled until the next boot is enabled.
  - etcd role - the scrape target of a member with an IPv6 address is valid YAML.
  - etcd_monitor - your own job ``etcd`` is also recognized with a relative pattern, and no longer if it reads only JSON files.
  - The removal of a job whose timer file was deleted by hand leaves no link and no failed unit.
  - >-
    etcd, etcd_upgrade roles - restarts wait until Patroni knows two members. Within minutes after a change of the port or of the members,
    they could make it demote PostgreSQL. ``etcd_consumer`` has the new option ``restarts`` for that.
  - etcd role - with etcd before 3.5.20, runs are no longer refused after a member has moved to another address or peer port.
  - etcd role - another name of a host no longer renames its member unasked. The run is refused, and names the ``etcd_name`` to set.
  - etcd, etcd_remove roles - the scrape target of a member that was lost, or removed with ``etcd_rm_members``, is deleted.
  - etcd_adopt role - after a takeover, drills run as the user ``etcd``.
  - etcd role - the run that replaces other certificates for peers with issued ones also restricts the peer port to members.
  - etcd_status role - with ``etcd_root_password_previous``, it reports a due change of the password instead of a rejected login.
  - etcd_backup role - drills work if only a directory service such as LDAP knows the user ``etcd``.
  - Drop-ins of the unit are also found in ``/lib/systemd/system`` where that is no link to ``/usr/lib/systemd/system``.
