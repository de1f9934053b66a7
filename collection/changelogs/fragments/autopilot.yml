---
major_changes:
  - >-
    etcd - members get the autopilot, a job that checks the cluster each minute, makes room within the quota, and replaces a damaged member.
    It sends its findings to ``etcd_notify``, and calls ``etcd_heartbeat_url`` while all is well. ``etcd_autopilot: observe`` leaves out the
    repairs.
minor_changes:
  - quorum-etcd - the command ``autopilot`` makes room and sends messages for a cluster that is known by its endpoints.
breaking_changes:
  - >-
    The autopilot takes the place of the units ``etcd-metrics`` and ``etcd-defrag``. Run ``quorum.etcd.etcd``, or for the members of another
    installer ``quorum.etcd.etcd_monitor -t etcd_autopilot``, which moves their settings to it. Their variables and metrics stay. In your own
    scripts and drop-ins, name ``etcd-autopilot`` instead.
