---
minor_changes:
  - etcd_restore role - ``etcd_restore_key`` and ``etcd_restore_object`` select exact keys and objects. The undo of a row of the history
    covers only that row, and overwrites have one too. ``etcd_restore_time`` takes an age.
  - etcd_backup role - a destination with ``read_only`` is only restored from, as by a staging cluster.
  - playbooks - ``etcd_host_pattern`` names another group than ``etcd``, and Ansible's ``playbook_dir`` the directory with your variables.
    Suggested commands repeat both, and the options for login and vault.
  - roles - a run warns of tags and extra variables that it ignores, and gathers facts if a variable needs them.
  - etcd_member - ``standing_learners`` and ``max_learners`` let a voter join beside a member that stays a learner.
security_fixes:
  - jobs - settings in ``/etc/etcd`` that another user than root could have written are refused. An rpm may give that directory to ``etcd``.
bugfixes:
  - etcd role - no cluster is created in the place of another installer's stopped member.
  - roles - a run that could undo or bypass ``group_vars`` which Ansible has not loaded is refused.
  - etcd role - a restart is refused if a package has put another series of etcd under the running member.
  - etcd role - an untouched ``etcd.conf`` of a package is replaced, and check mode predicts missing packages and the creation after a removal.
  - etcd role - ``etcdctl`` of an archive is on the path of login shells, and needrestart restarts nothing during an installation.
  - etcd_backup role - ``etcd_recording`` works without scheduled backups. Uploads do not wait for listings, and the status notices an emptied bucket.
  - etcd_restore role - later data of a restored cluster is not passed over when kubeadm recreates the first cluster ID. Any member with room
    puts keys back, and a data directory keeps its label and ACL.
  - etcd_monitor role - comparing large databases does not hold up writes.
  - etcd_backup role - snapshots are synced in parts, so that a member on the same disk waits less.
  - etcd_recover role - learners are not taken for voters, and a surviving one is restored from its database.
  - modules - a call to a host that has lost power ends near ``etcd_timeout``, whatever the settings of SSH.
