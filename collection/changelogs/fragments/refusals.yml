---
minor_changes:
  - >-
    etcd_inventory, etcd_plan - a refusal returns ``refusals``, with a stable code, the subject, the message and the suggested commands as
    data. The reference of refusals lists the codes.
bugfixes:
  - >-
    etcd_plan - a refused removal, recovery or maintenance has the kind ``quorum_risk`` only if the quorum is at risk, and ``conflict``
    otherwise.
