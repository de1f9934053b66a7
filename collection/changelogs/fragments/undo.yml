---
breaking_changes:
  - >-
    ``put-back --until``, ``etcd_restore_until`` and ``until_revision`` of ``etcd_keys`` no longer put back a missing key whose later
    history is compacted and not recorded, because a client may have deleted it again. They list such keys, and fail. To put back every
    missing key, leave that option out.
  - >-
    quorum-etcd - an archive with several snapshots is refused, instead of reading the first. Unpack it, and name the one you want.
  - >-
    quorum-etcd, etcd_restore - a key or a prefix that begins with ``escaped:`` is read as escaped bytes. For a key that really begins with
    that word, write it twice.
  - >-
    quorum-etcd - ``undo`` is null in the JSON of ``diff`` if it would rewind the control plane of Kubernetes, and in that of ``history``
    for a namespace that is still Terminating, or a row after a lost segment. Check for null before you run it.
minor_changes:
  - quorum-etcd - keys and prefixes may have any bytes, or be written as ``ls`` shows them. Printed commands name such keys exactly.
  - quorum-etcd - ``--at`` reads a snapshot that is later than the end of the recording beside it.
  - quorum-etcd, etcd_restore - a snapshot in an archive is found by its content, also beside the ``._`` files of macOS, or packed once more.
bugfixes:
  - >-
    quorum-etcd, etcd_restore - the undo that ``diff``, ``history`` and ``-t etcd_history`` print no longer overwrites or deletes what was
    written later, also after a restore. It lists those keys, in the result as ``changed_later``.
  - quorum-etcd - ``diff`` no longer offers to rewind a running control plane of Kubernetes.
  - quorum-etcd, etcd_restore - the history shows the changes after a lost segment, and names the gap.
  - >-
    The recorder compares hashes when it resumes. After a restore by hand that repeated its last change, it continued the old timeline, with
    wrong values.
  - quorum-etcd, etcd_restore - a namespace of OpenShift has its objects in ``/kubernetes.io`` and in ``/openshift.io``.
  - >-
    quorum-etcd, etcd_restore - a snapshot that is packed with bzip2, xz, lz4, 7z or another tool is no longer called unusable. The message
    names the form, and the command that unpacks it.
