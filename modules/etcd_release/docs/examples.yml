- name: Install the distribution's packages
  quorum.etcd.etcd_release:
    packages: [etcd-server, etcd-client]

- name: Unpack a release beside the current one, for an upgrade
  quorum.etcd.etcd_release:
    archive: /root/etcd.tar.gz
    state: staged

- name: Make an unpacked release the current one; a running member keeps its own until it restarts
  quorum.etcd.etcd_release:
    version: "{{ new_version }}"
