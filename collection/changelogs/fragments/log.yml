---
minor_changes:
  - >-
    ``quorum-etcd -v`` shows each request, command and decision, without secrets. With ``-vvv``, the result of each module has these lines
    as ``trace``.
