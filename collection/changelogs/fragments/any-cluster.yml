---
major_changes:
  - The playbook ``quorum.etcd.etcd_adopt`` writes an inventory for clusters that others have installed. With it, status, diagnosis, backups and
    defragmentation work. Its tag ``etcd_takeover`` takes the members over, one at a time.
minor_changes:
  - Inventories may have host names, ``etcd_seq`` is optional, and ``etcd_cluster`` needs no group. New are ``etcd_name``,
    ``etcd_listen_address`` and ``etcd_peer_address``; ``etcd_address`` may be a DNS name.
  - "``etcd_tls: false`` and ``etcd_authentication: false`` create clusters without them. ``etcd_plain_clients`` moves one from http to TLS."
  - "``etcd_cert_method`` copies your own certificates, or has a command sign them. Peers can have files of another CA."
  - role etcd - ``-t etcd_ca_rotate`` replaces the CA in one run, which can be resumed.
  - role etcd - enabling authentication is refused while it would lock out a known client; ``etcd_force=in_use`` overrides that.
  - A second instance of etcd with its own unit, data and ports, such as ``etcd-events``, is left alone beside an existing member.
