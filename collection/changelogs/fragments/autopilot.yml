---
minor_changes:
  - >-
    etcd - ``etcd_autopilot`` installs a job that checks the cluster each minute, makes room within the quota, and replaces a damaged member.
    It sends its findings to ``etcd_notify``, and calls ``etcd_heartbeat_url`` while all is well.
  - quorum-etcd - the command ``autopilot`` makes room and sends messages for a cluster that is known by its endpoints.
