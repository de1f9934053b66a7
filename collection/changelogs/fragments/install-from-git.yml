---
minor_changes:
  - The collection can be installed from a git URL. The first task builds the executable on the controller, once, or names what to install.
  - The executable in the tarball is optimized for speed instead of size.
  - A build from source needs neither ``protoc`` nor ``musl-gcc``.
  - etcd_diagnose - hosts no longer need ``gzip``.
