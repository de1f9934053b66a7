---
security_fixes:
  - >-
    etcd_auth - no password is set while members with etcd 3.4 and with a newer release run together, because those with 3.4 then accepted
    an empty password, also after their upgrade. If a cluster has ever been in that state, run ``quorum.etcd.etcd_recover`` once, which
    repairs such passwords.
  - >-
    etcd_diagnose - the file no longer has stored values from the log, the passwords of other users, or unknown variables and commands of
    drop-ins. Delete files that earlier releases wrote for clusters with ``log-level: debug``.
minor_changes:
  - etcd_status, etcd_recover - check on each member that authentication is enabled, root can log in, and no user has an empty password.
    The recovery repairs that, and enables authentication again if it was disabled.
  - etcd_recover - ``-e etcd_force=root_password`` sets root's password if the current one is lost.
  - etcd_info has the option ``logins``, etcd_auth has ``repair``, etcd_diagnose has ``passwords``, and etcd_service has the state
    ``password_reset``.
bugfixes:
  - Check mode no longer fails for a cluster that the run would start.
  - With a root password that etcd does not have yet, joins, removals and upgrades name the run that sets it, instead of reporting a cluster that is down.
  - etcd_remove, etcd_restore, etcd_maintain - an idle cluster with many keys is no longer taken to be in use, and the check takes no longer
    with more keys. Watchers and writes now count as use. Of more than 10,000 keys, only the usual prefixes of Patroni and Kubernetes are read.
  - etcd_info - lists any number of leases, and no longer reports a member as not serving because it rejected a question or the login.
