---
# cluster etcd has the members node1 (da730371995e965f) on 10.10.10.11, node2 (7420c7ae434dff21) on 10.10.10.12, node3 (a3879ac52cdde107) on 10.10.10.13
# a host's own etcd_config_extra replaces that of its group, which is for hosts that you add
etcd:
  hosts:
    "10.10.10.11":
      etcd_name: node1
      etcd_address: "10.10.10.11"
      etcd_config_extra:
        listen-client-urls: https://10.10.10.11:2379
        bcrypt-cost: 4
        log-outputs:
        - stderr
        - /var/log/etcd.log
        auto-compaction-retention: "0"
        peer-transport-security:
          client-cert-auth: false
    "10.10.10.12":
      etcd_name: node2
      etcd_address: "10.10.10.12"
      etcd_config_extra:
        listen-client-urls: https://10.10.10.12:2379
        bcrypt-cost: 4
        log-outputs:
        - stderr
        - /var/log/etcd.log
        auto-compaction-retention: "0"
        peer-transport-security:
          client-cert-auth: false
    "10.10.10.13":
      etcd_name: node3
      etcd_address: "10.10.10.13"
      etcd_config_extra:
        listen-client-urls: https://10.10.10.13:2379
        bcrypt-cost: 4
        log-outputs:
        - stderr
        - /var/log/etcd.log
        auto-compaction-retention: "0"
        peer-transport-security:
          client-cert-auth: false
  vars:
    ansible_user: root
    ansible_ssh_private_key_file: /var/lib/quorum.etcd/beds/release-a5990ac5/key
    ansible_ssh_common_args: -o IdentitiesOnly=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR
    etcd_cluster: etcd
    etcd_heartbeat_interval: 100
    etcd_election_timeout: 1000
    etcd_quota_backend_bytes: 2147483648
    etcd_data: /var/lib/etcd
    etcd_version: "3.5"
    etcd_authentication: false
    etcd_port: 2379
    etcd_peer_port: 2380
    etcd_tls: true
    etcd_cert_method: files
    etcd_cert_remote_src: true
    etcd_cert_file: /etc/etcd/ssl/server.pem
    etcd_key_file: /etc/etcd/ssl/server-key.pem
    etcd_ca_file: /etc/etcd/ssl/ca.pem
    etcd_config_extra:
      bcrypt-cost: 4
      log-outputs:
      - stderr
      - /var/log/etcd.log
      auto-compaction-retention: "0"
      peer-transport-security:
        client-cert-auth: false
