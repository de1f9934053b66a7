---
minor_changes:
  - Commands that messages suggest repeat the ``-i`` options of the command line, so they can be pasted.
  - The backup timer, the check before a member starts, and modules that are called by hand suggest ``ansible-playbook quorum.etcd.NAME``.
bugfixes:
  - With an installed collection, text such as ``./etcd.yml`` in your own paths and values is no longer rewritten in results and diffs.
