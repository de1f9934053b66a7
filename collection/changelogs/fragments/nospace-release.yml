---
bugfixes:
  - >-
    With etcd 3.4 or 3.5, authentication and the alarm ``NOSPACE``, the release of a lock or a claim was not applied by a member that had
    restarted since the alarm, so its revisions differed from those of the others. ``quorum.etcd.etcd_status`` finds such a member.
