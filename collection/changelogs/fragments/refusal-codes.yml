---
minor_changes:
  - modules - every failure of kind ``conflict``, ``quorum_risk`` or ``version_gate`` returns ``refusals``, with a stable ``code`` and
    the suggested commands as ``remedies``.
bugfixes:
  - modules - in a task outside of the roles, messages no longer alter a path or name that contains a variable's name, such as
    ``etcd_version``.
  - modules - a refusal on one host no longer claims that nothing was changed on any host, only that its task has changed nothing.
