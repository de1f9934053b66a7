---
minor_changes:
  - etcd_service - the states ``force_new_cluster`` and ``password_reset`` take the settings from the unit of another installer.
  - etcd_storage - the states ``saved``, ``exported`` and ``located`` read any kind of ``source``.
  - etcd_usage - with ``without_hash``, ``path`` may be the data directory of a stopped member.
bugfixes:
  - A cluster of another installer that is full, has no quorum, or has expired certificates gets the steps by hand, instead of advice that
    goes in a circle between the recovery and the takeover.
  - etcd_rm - if no member of the answering cluster is in the inventory, it no longer suggests a removal that is refused too.
  - etcd_service - a forced stop for an upgrade, a takeover or a reboot goes on if the leadership cannot be transferred, like a forced restart.
  - A node of kubeadm that has a new address gets the steps by hand, instead of commands that are refused.
  - etcd_status - a static pod that was restored by hand to another directory no longer counts as a second member that could be removed.
