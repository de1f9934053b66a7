---
# Each case starts with the hosts as the previous one left them.
cases:
  - name: The cluster is created
    args: [-e, etcd_cert_validity=100]

  - name: etcd_conf writes the configuration, restarts nothing, and reports what a restart would apply
    args: [-t, etcd_conf, -e, etcd_heartbeat_interval=150]
    leaves: [file /etc/etcd/etcd.conf]
    alters: &configurations [etcd-1 file /etc/etcd/etcd.conf, etcd-2 file /etc/etcd/etcd.conf, etcd-3 file /etc/etcd/etcd.conf]
    recap: 3
    says: [applies these keys only after a restart, heartbeat-interval]

  - name: A second run does not write it again, and names a mistyped variable
    args: [-t, etcd_conf, -e, etcd_heartbeat_interval=150, -e, etcd_timout=5]
    leaves: []
    recap: 0
    says: ["the roles do not use the variable etcd_timout: did you mean etcd_timeout?"]

  - name: Manual changes are overwritten
    args: [-t, etcd_conf]
    leaves: [file /etc/etcd/etcd.conf]
    alters: *configurations
    recap: 3

  - name: etcd_env writes only the environment
    prepare: for host in etcd-1 etcd-2 etcd-3; do on $host sh -c 'echo other >>/etc/profile.d/etcdctl.sh'; done
    args: [-t, etcd_env, -e, etcd_heartbeat_interval=160]
    leaves: [file /etc/profile.d/etcdctl.sh]
    alters: [etcd-1 file /etc/profile.d/etcdctl.sh, etcd-2 file /etc/profile.d/etcdctl.sh, etcd-3 file /etc/profile.d/etcdctl.sh]
    recap: 3

  - name: Valid certificates are not renewed
    args: [-t, etcd_cert, -e, etcd_cert_validity=100, -e, etcd_cert_renew_before=50]
    leaves: []
    recap: 0

  - name: Certificates that expire soon are renewed with the same keys, and nothing restarts
    args: [-t, etcd_cert, -e, etcd_cert_validity=300, -e, etcd_cert_renew_before=200]
    leaves: [file /etc/etcd/server.crt]
    alters: [etcd-1 file /etc/etcd/server.crt, etcd-2 file /etc/etcd/server.crt, etcd-3 file /etc/etcd/server.crt]

  - name: A second run does not renew them again
    args: [-t, etcd_cert, -e, etcd_cert_validity=300, -e, etcd_cert_renew_before=200]
    leaves: []
    recap: 0

  - name: A certificate for another name is replaced
    prepare: |
      cd {{ bed_dir }}
      on etcd-1 cat /etc/etcd/server.key >wrong.key
      openssl req -new -key wrong.key -subj /CN=etcd-1 |
        openssl x509 -req -days 90 -CA files/pki/ca/ca.crt -CAkey files/pki/ca/ca.key -CAcreateserial -out wrong.crt \
          -extfile <(printf 'subjectAltName=IP:192.0.2.1\nextendedKeyUsage=serverAuth,clientAuth\n') 2>/dev/null
      on etcd-1 sh -c 'cat >/etc/etcd/server.crt' <wrong.crt
    args: [-t, etcd_cert, --diff]
    # With this certificate, the member does not answer. No run has requested it, so its key is replaced too.
    leaves: [etcd-1 (file /etc/etcd/server.(crt|key)|member|cluster|revision|authentication)]
    alters: [etcd-1 file /etc/etcd/server.crt]
    says: ["-subject_alt_names: 192.0.2.1", "+subject_alt_names: {{ addresses[0] }}"]

  - name: With the renewed certificates, all members serve
    prepare: for host in etcd-1 etcd-2 etcd-3; do await etcdctl $host endpoint health --cluster; done
    leaves: []
    recap: 0

  - name: Check mode does not change the password
    args: [--check, -e, etcd_root_password=Next.Root, -e, etcd_root_password_previous=Etcd.Root]
    leaves: []

  - name: With --skip-tags etcd_env, the environment is not written
    args: [-t, etcd_conf, --skip-tags, etcd_env, -e, etcd_heartbeat_interval=170]
    prepare: on etcd-1 rm /etc/profile.d/etcdctl.sh
    leaves: [file /etc/etcd/etcd.conf]
    alters: *configurations

  - name: A tag of the play selects the whole role
    playbook: "{{ bed_dir }}/site.yml"
    prepare: |
      cat >{{ bed_dir }}/site.yml <<'PLAY'
      - {import_playbook: quorum.etcd.etcd, tags: [site]}
      PLAY
    args: [-t, site]
    leaves: [file /etc/etcd/etcd.conf, file /etc/profile.d/etcdctl.sh]
    alters: [etcd-1 file /etc/profile.d/etcdctl.sh, etcd-1 file /etc/etcd/etcd.conf]

  - name: Authentication is enabled again
    prepare: etcdctl etcd-1 auth disable
    args: [-t, etcd_auth]
    leaves: [authentication]
    alters: ["etcd-1 authentication Authentication Status: true"]
    recap: 1

  - name: Users and roles are created with their permissions
    args: &users
      - -t
      - etcd_auth
      - -e
      - >-
        {"etcd_roles": [{"name": "app", "permissions": [{"permission": "readwrite", "key": "/app/", "prefix": true}]}],
        "etcd_users": [{"name": "app", "password": "app.secret", "roles": ["app"]}]}
    leaves: [authentication]
    recap: 1
    omits: [app.secret]

  - name: A second run does not change them
    prepare: |
      on etcd-1 bash -lc 'ETCDCTL_USER=app:app.secret etcdctl put /app/key value'
      refused=$(on etcd-1 bash -lc 'ETCDCTL_USER=app:app.secret etcdctl put /other value 2>&1' || true)
      [[ $refused == *'permission denied'* ]]
    args: *users
    leaves: []
    recap: 0

  - name: A host of the group infra gets the scrape targets
    inventory: |
      infra: {hosts: {'{{ addresses[2] }}': null}}
    args: [-t, etcd_register]
    leaves: [" /infra"]
    alters: [etcd-3 file /infra/targets/etcd/etcd-1.yml root:root 644]

  - name: With listen-metrics-urls, they have the port for metrics
    inventory: |
      infra: {hosts: {'{{ addresses[2] }}': null}}
    args: [-t, etcd_register, -e, '{"etcd_config_extra": {"listen-metrics-urls": "http://{{ addresses[0] }}:2381"}}']
    restore: |
      target=$(on etcd-3 cat /infra/targets/etcd/etcd-1.yml)
      [[ $target == *'__scheme__: http'* && $target == *{{ addresses[0] }}:2381* ]]

  - name: Check mode predicts that a stopped member starts before others restart
    prepare: on etcd-2 systemctl stop etcd
    restore: on etcd-2 systemctl start etcd
    args: [--check, -e, etcd_heartbeat_interval=120]
    leaves: []
    says: [start its member, changes in /etc/etcd/etcd.conf (heartbeat-interval), restart in wave 2]
