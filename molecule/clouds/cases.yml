---
# The project has the name of the bucket, so hiding the parts of the key would spoil the addresses.
bucket: gs://backups/site
identity: [-e, "etcd_backup_identity={{ bed_dir }}/identity"]
elsewhere: the audit reads only buckets of S3

steps:
  - name: A cluster gets the key of a service account, which no output has
    prepare: |
      cd {{ bed_dir }}
      members 1 2 3
      on etcd-4 sh -c 'cat >/usr/local/bin/fake-gcs-server' <"$({{ root }}/testbed/stores/emulators)/fake-gcs-server"
      on etcd-4 sh -c 'cat >/usr/local/bin/serve; chmod +x /usr/local/bin/*' <{{ root }}/testbed/stores/serve
      on etcd-4 systemd-run --quiet --unit store serve gcs /srv/store {{ addresses[3] }} 9000 9001
      await on etcd-4 test -e /srv/store/ready
      age-keygen -o identity
      openssl genpkey -algorithm RSA | jq --raw-input --slurp \
        '{type: "service_account", project_id: "backups", private_key_id: "Key.Secret", private_key: ., client_email: "etcd@backups.invalid"}' >key.json
      setting etcd_backup_copy_to "[{path: '{{ bucket }}', endpoint: 'http://{{ addresses[3] }}:9000', recipients: [$(age-keygen -y identity)]}]"
      braces='{''{' ends='}''}'
      setting etcd_backup_credentials "[{path: 'gs://backups', service_account_key: \"$braces lookup('file', '$PWD/key.json') $ends\"}]"
    args: [-vvv, --diff]
    omits: [PRIVATE KEY, Key.Secret]
    unaudited: "{{ elsewhere }}"
    proves: etcdctl etcd-1 put /app/kept value

  - name: A backup is copied
    playbook: etcd-backup.yml
    args: [-vvv]
    says: ["copied to {{ bucket }}/etcd-etcd-"]
    omits: [PRIVATE KEY, Key.Secret]
    unaudited: "{{ elsewhere }}"
    proves: on etcd-2 quorum-etcd backups {{ bucket }} --max-age 1h

  - name: A deleted key returns from there
    prepare: etcdctl etcd-1 del /app/kept; all sh -c 'rm -f /var/backups/etcd/*.db'
    playbook: etcd-restore.yml
    args: "{{ ['-vvv', '-t', 'etcd_keys', '-e', 'etcd_restore_prefix=/app/', '-e', 'etcd_snapshot=latest'] + identity }}"
    says: ["{{ bucket }}/etcd-etcd-", "1 missing, and put back"]
    omits: [PRIVATE KEY, Key.Secret]
    unaudited: "{{ elsewhere }}"
    proves: test "$(etcdctl etcd-1 get --print-value-only /app/kept)" = value
