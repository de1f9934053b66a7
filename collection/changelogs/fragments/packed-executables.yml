---
minor_changes:
  - >-
    The tarball is smaller, because its executables are packed with xz. The controller unpacks each one once, into
    ``~/.ansible/quorum.etcd-builds``, or into a temporary directory if it cannot use that. ``QUORUM_ETCD_BUILD_CACHE`` names another place.
    Python needs its standard module ``lzma``, or else the program ``xz``.
  - >-
    The private directory ``plugins/plugin_utils/_bin/ARCH`` of the tarball has ``quorum-etcd.xz`` instead of the executable and its links.
    For a copy of your own, or for a scanner, use ``xz --decompress --stdout``.
