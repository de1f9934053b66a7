---
minor_changes:
  - >-
    ``etcd_client_cert_file`` and ``etcd_client_key_file`` name the certificate with which runs and timers connect: for members whose
    certificate is valid only for servers, and for a root that has no password.
bugfixes:
  - A member is reached where it listens, also if its name leads to 127.0.1.1 on its own host, or it advertises ``localhost``.
  - Connections accept certificates that are their own CA, P-521 keys, ECDSA with SHA-512, and client certificates without extensions.
  - Status, backups and takeovers report a failed connection with its cause, and no longer as a cluster without a leader.
  - An IPv6 link-local address in ``etcd_address`` is refused with the reason.
