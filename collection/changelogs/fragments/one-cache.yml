---
breaking_changes:
  - >-
    The controller no longer unpacks the executable into a temporary directory when it cannot use ``~/.ansible/quorum.etcd-builds``, or
    when root has another user's ``HOME``. Set ``QUORUM_ETCD_BUILD_CACHE`` to a directory of your own.
  - The controller no longer unpacks the executable with the program ``xz``. Run Ansible with a Python that has the standard module ``lzma``.
