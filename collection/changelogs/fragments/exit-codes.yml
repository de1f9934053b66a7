---
minor_changes:
  - etcd_status - with ``etcd_status_strict=warning``, the run fails for warnings too.
  - quorum-etcd - ``backups --max-age`` fails if the newest backup is older, and ``diff --exit-code`` if keys differ.
