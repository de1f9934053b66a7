scrape_configs:
  # BEGIN quorum-etcd/etcd/etcd (managed by quorum.etcd)
  - job_name: quorum-etcd/etcd/etcd
    scrape_interval: 15s
    file_sd_configs:
    - files:
      - targets/*.yml
    relabel_configs:
    - source_labels:
      - cls
      regex: etcd
      action: keep
    - target_label: job
      replacement: etcd
    scheme: https
    tls_config:
      ca_file: certificates/prometheus/etcd/ca.crt
      cert_file: certificates/prometheus/etcd/client.crt
      key_file: certificates/prometheus/etcd/client.key
  # END quorum-etcd/etcd/etcd (managed by quorum.etcd)
rule_files:
  # BEGIN quorum-etcd/rules (managed by quorum.etcd)
  - "rules/*.yml"
  # END quorum-etcd/rules (managed by quorum.etcd)
