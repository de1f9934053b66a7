- name: Write the configuration of a second instance, for tests
  quorum.etcd.etcd_conf:
    directories:
      - {path: /etc/etcd-test, group: etcd, mode: '0750'}
    config_file: /etc/etcd-test/etcd.conf
    config:
      name: test
      data-dir: /tmp/etcd-test
      listen-client-urls: http://127.0.0.1:12379
      advertise-client-urls: http://127.0.0.1:12379
      listen-peer-urls: http://127.0.0.1:12380
      initial-advertise-peer-urls: http://127.0.0.1:12380
      initial-cluster: test=http://127.0.0.1:12380
      auto-compaction-mode: periodic
      auto-compaction-retention: 24h
    files:
      - path: /etc/etcd-test/etcd.pass
        content: "{{ etcd_root_password }}"
        group: etcd
        mode: '0640'
        sensitive: true

- name: Add a key under the name that the installed etcd has for it, and keep all other keys
  quorum.etcd.etcd_conf:
    config_file: /etc/etcd-test/etcd.conf
    merge: true
    translate: true
    config:
      experimental-initial-corrupt-check: true

- name: Remove the files of the second instance
  quorum.etcd.etcd_conf:
    config_file: /etc/etcd-test/etcd.conf
    config_state: absent
    files:
      - {path: /etc/etcd-test/etcd.pass, state: absent}
    directories:
      - {path: /etc/etcd-test, state: absent}

- name: Change only the list of members in the member's own configuration; it must have this member
  quorum.etcd.etcd_conf:
    merge: true
    config:
      initial-cluster: etcd-1=https://10.10.10.10:2380,etcd-2=https://10.10.10.11:2380,etcd-3=https://10.10.10.12:2380
