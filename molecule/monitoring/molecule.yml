---
# Debian's Prometheus, VictoriaMetrics and node_exporter watch a cluster while it goes from etcd 3.5 to 3.7.
ansible:
  env:
    ETCD: '3.5'
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: monitoring
  test_sequence: [converge, destroy]
