---
bugfixes:
  - >-
    ``quorum-etcd`` on a member reads a prefix in its own bucket, as in ``backups s3://BUCKET/PREFIX``, also when the item of
    ``etcd_backup_credentials`` has that prefix as its ``path``.
  - >-
    A destination such as ``gs://BUCKET`` or ``sftp://HOST/DIR`` is refused with the forms that work. It was taken for a directory on a host
    named ``gs`` or ``sftp``.
