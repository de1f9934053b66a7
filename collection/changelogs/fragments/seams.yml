---
minor_changes:
  - etcd_info - ``host.supervised`` describes a member that another tool configures, such as a static pod.
  - etcd_service - the states ``force_new_cluster`` and ``password_reset`` take the settings from the unit of another installer.
  - etcd_storage - the states ``saved``, ``exported`` and ``located`` read any kind of ``source``.
  - etcd_usage - with ``without_hash``, ``path`` may be the data directory of a stopped member.
bugfixes:
  - A cluster in another installer's containers that is full, has no quorum, or has expired certificates gets the steps by hand, instead of
    advice that goes in a circle between the recovery and the takeover.
  - etcd_rm - if no member of the answering cluster is in the inventory, it no longer suggests a removal that is refused too.
  - etcd_service - a forced stop for an upgrade, a takeover or a reboot goes on if the leadership cannot be transferred, like a forced restart.
  - A node of kubeadm that has a new address gets the steps by hand, instead of commands that are refused.
  - etcd_status - a static pod that was restored by hand to another directory no longer counts as a second member that could be removed.
  - etcd - no host joins the members of another installer before their takeover. Such a run failed half way.
  - etcd - no cluster is created in the empty data directory of another enabled unit.
  - etcd_diagnose - reads the unit and the log of another installer's member, whatever that unit is called.
  - etcd_info - a member in a crash loop no longer seems to have no data.
  - etcd_adopt - if no member runs, it no longer suggests deleting the inventory that describes them.
  - etcd_recover - on new hosts, it names the restore, with the snapshot that was asked for, before the creation of an empty cluster.
  - etcd_recover - without a quorum, it names the surviving data first, and says what a snapshot lacks.
  - etcd_restore - a refused rollback no longer suggests repeating a complete restore, and a restore warns if the hosts take no backups.
  - etcd_restore - the rollback is offered only if it is possible, and a restore that is refused no longer suggests undoing the one before.
  - etcd - the endpoints in the summary of a run leave out members that stay learners.
  - etcd - with ``etcd_learner`` for all hosts, as by ``-e``, etcdctl and applications keep their endpoints, and the status does not
    suggest removing the voters.
  - etcd_diagnose - a unit that does not exist is no longer called inactive.
  - A static pod that is not like kubeadm's is no longer told to be taken over, which is refused.
  - etcd - if the members that still have data are no quorum, or run already, it names the recovery instead of a start that times out.
  - Backups under the alarm NOSPACE no longer fail if the copy of another member has replaced theirs in a destination.
  - etcd - the rotation of a CA no longer gets stuck if ``ca.crt`` has a byte order mark, or a comment that is not UTF-8.
