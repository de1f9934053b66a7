---
galaxy_info:
  role_name: etcd_common
  namespace: quorum
  author: The quorum.etcd contributors
  description: Internal. The tasks and variables that the other roles share
  license: Apache-2.0
  min_ansible_version: '2.17'
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
  galaxy_tags: [database, etcd]
dependencies: []
