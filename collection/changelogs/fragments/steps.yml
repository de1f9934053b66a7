---
minor_changes:
  - etcd - runs only the steps of its plan, announces installations and joins, and ends a run that has changed something with a summary.
  - etcd_remove, etcd_maintain, etcd_upgrade, etcd_recover - run only the steps of their plans. Snapshots are announced with their size, and a
    removal, a maintenance or a recovery ends with a summary.
  - etcd_plan - returns ``steps``, and has ``state=consumers``. ``delegates`` and ``other_members`` are the new names of the returns
    ``voices`` and ``neighbours``, which stay.
  - etcd_conf - files can have a ``template`` of the collection.
  - "``etcd_force=bootstrap`` is the new name of ``etcd_force=found``, which stays."
bugfixes:
  - etcd_service - a member with etcd 3.4 that hangs at its exit is killed after five seconds, before Patroni demotes PostgreSQL.
  - etcd - the plan of check mode names the renewal of a CA, and check mode no longer warns of a new CA that it has not created.
  - etcd - ``--check`` with ``etcd_force=renew_ca`` no longer fails if the CA has not expired yet.
  - etcd_status - with an expired CA, it no longer advises ``-t etcd_cert``, which is refused then.
  - etcd_remove - a run whose tags select no step of the role no longer saves a last snapshot.
  - A restart, a removal or a defragmentation of the leader no longer waits until its timeout and fails if the chosen successor loses the
    election to another member.
