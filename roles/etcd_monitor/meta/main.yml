---
galaxy_info:
  role_name: etcd_monitor
  namespace: quorum
  author: The quorum.etcd contributors
  description: Sets up the monitoring of etcd clusters with Prometheus or VictoriaMetrics
  license: Apache-2.0
  min_ansible_version: '2.17'
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
  galaxy_tags: [database, etcd]
dependencies: []
