---
minor_changes:
  - etcd_diagnose - the return value ``archive`` is plain base64, as documented, without the lines of a PEM block around it.
