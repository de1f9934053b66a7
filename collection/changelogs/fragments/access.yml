---
security_fixes:
  - >-
    etcd_auth - no password is set while members with etcd 3.4 and with a newer release run together, because those with 3.4 then accepted
    an empty password, also after their upgrade.
  - >-
    etcd_diagnose - the file no longer has stored values from the log, the passwords of other users, or unknown variables and commands of
    drop-ins. Delete files that earlier releases wrote for clusters with ``log-level: debug``.
