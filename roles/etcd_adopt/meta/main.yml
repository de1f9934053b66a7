---
galaxy_info:
  role_name: etcd_adopt
  namespace: quorum
  author: The quorum.etcd contributors
  description: Describes etcd clusters that others have installed, and takes them over
  license: Apache-2.0
  min_ansible_version: '2.17'
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
  galaxy_tags: [database, etcd]
dependencies: []
