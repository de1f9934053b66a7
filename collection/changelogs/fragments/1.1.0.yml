---
release_summary: |
  This release adopts existing clusters, also those of Kubernetes, keeps encrypted backups off site, and restores to a point in time. It
  sets up monitoring, patches and reboots hosts, and sets keys from plays. It also has security fixes, so upgrade every cluster.

  The variables, tags, playbooks, module options and snapshots of earlier releases keep working. You can upgrade directly from each:

  - From **0.1.0 or 1.0.0**, members get new certificates, a restricted peer port and a sandbox. They **restart one at a time**, the leader
    last. Applications in ``etcd_consumers`` get new certificates, and are reloaded or restarted if they need that.
  - The **later build of 1.0.0**, which has the playbook ``quorum.etcd.etcd_adopt``, has made those changes already. Its unit and default
    configuration stay the same, so they cause no restart.

  To upgrade:

  1. Install the collection with ``--force``, on every controller. Do not run an earlier release on an upgraded cluster.
  2. Run ``quorum.etcd.etcd`` with ``--check --diff``. It shows the restarts, and the permissions that it would revoke: add those that you
     have granted by hand to the inventory.
  3. Run ``quorum.etcd.etcd`` for all hosts, without tags. It updates the scheduled jobs too, and keeps the release of etcd. A cluster with
     fewer than three voters does not serve during a restart: if Patroni uses it, run ``patronictl pause`` before, and ``patronictl resume``
     afterwards.
  4. If you have backups, run ``quorum.etcd.etcd_backup``, which takes one and so tests the destinations. First put all their settings into
     the inventory, because this playbook applies the defaults of variables that are not set.
  5. If you use the collection's alerts, run ``quorum.etcd.etcd_monitor``. The new rules need its timer on the members.
  6. Run ``quorum.etcd.etcd_status``, and read the security fixes below: some need a step of yours.

  For an adopted cluster that you have not taken over, skip steps 2 and 3. If it has scheduled defragmentation, run
  ``quorum.etcd.etcd_maintain -t etcd_maintain_conf``, with the schedule in the inventory.

  If you have taken a cluster over from a unit with another name than ``etcd.service``,
  also run ``quorum.etcd.etcd_adopt -t etcd_takeover`` again, which restarts nothing.
