---
minor_changes:
  - etcd_consumers role - refusals have codes, and the commands that they suggest repeat the ``-i`` options of the command line.
  - etcd_plan - new options ``batch``, ``leaving``, ``missing_authorities``, ``moving`` and ``waited`` for ``state=consumers``.
