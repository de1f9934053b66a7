---
minor_changes:
  - etcd_consumers role - the URL in ``check`` must return a well-formed HTTP response. A status line alone no longer counts as success.
  - etcd_diagnose - the return value ``archive`` is plain base64, as documented, without the lines of a PEM block around it.
