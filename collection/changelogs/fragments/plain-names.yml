---
minor_changes:
  - etcd_service - ``state=force_new_cluster`` is the new name of ``state=alone``, which stays as an alias.
  - >-
    etcd_data - ``state=renamed``, ``state=restored`` and ``rename_time`` are the new names of ``state=aside``, ``state=back`` and
    ``aside_time``, which stay as aliases. Returned values do not change.
  - >-
    etcd_snapshot - ``rename_time``, ``restore_record`` and ``strict_check`` are the new names of ``aside_time``, ``note`` and
    ``rehearsal``, which stay as aliases.
