---
minor_changes:
  - etcd_status - ``-t etcd_usage`` and the new module ``etcd_usage`` show what fills the database of a cluster or a snapshot, how it has
    grown, and whether compaction, defragmentation or only deleting helps.
  - etcd_restore - ``-t etcd_keys -e etcd_restore_namespace=NAME`` puts a namespace of Kubernetes back, with its objects under all
    resources. The module ``etcd_keys`` has the option ``namespace`` for it.
