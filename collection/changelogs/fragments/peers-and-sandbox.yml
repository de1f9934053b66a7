---
security_fixes:
  - >-
    etcd role - only members of the same cluster pass on the peer port. Before, every certificate of the CA did, also that of an
    application. To upgrade, run ``quorum.etcd.etcd`` for all hosts. It replaces the certificates, and restarts the members one by one. Do
    not run an older collection on the cluster afterwards, unless ``allowed-hostname`` of ``peer-transport-security`` was set to ``[]`` first.
  - etcd_consumers role - the certificates of applications are valid only for clients. The next run replaces existing ones.
  - etcd role - a host can no longer choose the host names in its certificate.
minor_changes:
  - >-
    etcd role - etcd runs in a sandbox of systemd, which fits the paths of its configuration and what the host supports. The next run
    restarts the members one by one. ``etcd_sandbox=false`` turns it off.
  - etcd role - ``etcd_force=renew_ca`` renews a CA that has expired or expires soon, and the status names an expired one.
  - etcd_cert - new options ``usage``, ``source_addresses`` and ``renew_ca``.
  - etcd_conf - ``@sandbox@`` in the content of a file stands for the directives of the sandbox.
bugfixes:
  - etcd role - the gRPC gateway, which Patroni needs, is on in etcd 3.4 too.
