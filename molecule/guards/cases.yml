---
site: "{{ bed_dir }}/site.yml"
launch: [-t, "etcd_config,etcd_launch"]
# As companies have them: its subject repeats attributes, and it may certify only the hosts' network and loopback.
encrypted_ca: |
  cd {{ bed_dir }}
  ca files/pki -subj /DC=example/DC=corp/OU=one/OU=two/CN=ca \
    -addext 'nameConstraints=critical,permitted;IP:10.10.0.0/255.255.0.0,permitted;IP:127.0.0.0/255.0.0.0'
  echo secret >vault
  {{ root }}/.venv/bin/ansible-vault encrypt --vault-password-file vault files/pki/ca/ca.key
all_stopped: |
  on etcd-2 true || {{ testbed }} power-on {{ bed }} etcd-2
  all sh -c 'systemctl kill --signal=KILL etcd; systemctl stop etcd'

steps:
  - name: An inventory without the group etcd
    inventory: |
      all: {children: {web: {hosts: {'{{ addresses[0] }}': {etcd_seq: 1}}}}}
    alone: true
    fails: true
    leaves: []
    says: [the inventory has no hosts in a group named etcd]

  - name: An empty inventory
    in_test_all: the step before
    inventory: |
      all: {}
    alone: true
    playbook: etcd-status.yml
    fails: true
    leaves: []
    says: [the inventory has no hosts in a group named etcd]

  - name: A variable that is set only for the play
    in_test_all: the tests of the refusal play_variable
    prepare: |
      echo '- {import_playbook: quorum.etcd.etcd, vars: {etcd_port: 3379}}' >{{ site }}
    playbook: "{{ site }}"
    fails: true
    leaves: []
    refuses: [play_variable]
    says: [etcd_port is 3379]

  - name: A variable with a fact that does not exist
    in_test_all: the tests of the refusal unrendered_variable
    args: [-e, "@{{ root }}/molecule/guards/facts.yml"]
    fails: true
    leaves: []
    refuses: [unrendered_variable]
    says: [etcd_address, etcd_targets_dir, "of {{ addresses | join(', ') }}", correct the name of the fact]

  - name: A play with the strategy free
    in_test_all: the tests of the refusal unsafe_strategy
    prepare: |
      echo '- {hosts: etcd, gather_facts: false, strategy: free, roles: [quorum.etcd.etcd]}' >{{ site }}
    playbook: "{{ site }}"
    fails: true
    leaves: []
    refuses: [unsafe_strategy]
    says: ["strategy: ansible.builtin.linear"]

  - name: Start in the middle
    args: [--start-at-task, Carry out the plan]
    fails: true
    leaves: []
    says: ["the run has not inspected the inventory and the hosts: run the playbook from its start, without --start-at-task"]

  - name: A run that a tag of the play selects is checked too
    in_test_all: the tests of the refusal partial_bootstrap
    prepare: |
      echo '- {import_playbook: quorum.etcd.etcd, tags: [site]}' >{{ site }}
    playbook: "{{ site }}"
    args: [-t, site, -l, "{{ addresses[0] }}"]
    fails: true
    leaves: []
    refuses: [partial_bootstrap]
    says: ["on {{ addresses[0] }} without {{ addresses[1] }}, {{ addresses[2] }}"]

  - name: A strict status without a cluster
    playbook: etcd-status.yml
    args: [-e, etcd_status_strict=true]
    fails: true
    leaves: []
    says: ["CRITICAL: cluster etcd does not exist yet: create it with ./etcd.yml"]

  - name: A directory that etcd cannot enter, and a profile of others
    in_test_all: the tests of the refusals closed_directory and foreign_file
    prepare: |
      on etcd-1 sh -c 'umask 027; mkdir /data'
      on etcd-2 sh -c 'echo export ETCDCTL_API=3 >/etc/profile.d/etcdctl.sh'
      on etcd-3 install -d -m 750 -g etcd /data
    restore: all rm -rf /data /etc/profile.d/etcdctl.sh
    fails: true
    leaves: []
    refuses: [closed_directory, foreign_file]
    says: ["/data on {{ addresses[0] }}", "chmod a+x /data", "{{ addresses[1] }} has /etc/profile.d/etcdctl.sh"]

  - name: A certificate authority whose key is encrypted, without the vault's password
    in_test_all: the step that creates the cluster, with the password
    prepare: "{{ encrypted_ca }}"
    fails: true
    leaves: []
    says: [Decrypt the certificate authority's key, no vault secrets]

  - name: A full disk
    in_test_all: the live test a_full_disk_leaves_all_files_unchanged
    prepare: all sh -c 'mkdir /etc/etcd; mount -t tmpfs -o size=4k,nr_inodes=1 tmpfs /etc/etcd; chmod 755 /etc/etcd'
    restore: all sh -c 'umount /etc/etcd; rmdir /etc/etcd /data/etcd /data'
    args: [--vault-password-file, "{{ bed_dir }}/vault"]
    fails: true
    refuses: [io]
    # Directories are created first, and do no harm.
    leaves: [directory /data]
    says: [/etc/etcd, No space left on device]

  - name: etcd_force=foreign stops an instance without keys
    # The package's own server on loopback, which some versions start.
    prepare: |
      {{ encrypted_ca }}
      on etcd-2 systemctl enable --now --quiet etcd
      await on etcd-2 etcdctl get /
    # The leader must not change by itself, even on a busy machine.
    set: {etcd_election_timeout: 5000}
    args: [-e, etcd_force=foreign, --vault-password-file, "{{ bed_dir }}/vault"]

  - name: A run without changes fails if a host fails
    args: []
    inventory: "all: {hosts: {'{{ addresses[1] }}': {quorum_etcd_cache_dir: nowhere}}}"
    fails: true
    refuses: [invalid_option]
    leaves: []
    recap: 0
    says: [quorum_etcd_cache_dir is 'nowhere']

  - name: A wrong root password
    in_test_all: the tests of the refusal login_rejected
    args: [-e, etcd_root_password=Not.The.One]
    fails: true
    refuses: [auth]
    leaves: []
    says: [etcd_root_password]
    omits: [Not.The.One]

  - name: A wrong token that only etcd itself detects
    in_test_all: the tests of the refusal config_does_not_start
    args: [-e, '{"etcd_config_extra": {"auth-token": "jwt,pub-key=/nope,priv-key=/nope,sign-method=RS256"}}']
    fails: true
    refuses: [invalid_option]
    leaves: []
    says: ["nothing was written: etcd does not start with this configuration", invalid auth options, this run changes auth-token]

  - name: Applications that could not connect
    in_test_all: the tests of the refusal invalid_consumer
    playbook: etcd-consumers.yml
    args: [-e, '{"etcd_consumers": [{"name": "a", "user": {}}]}']
    fails: true
    refuses: [invalid_consumer]
    leaves: []
    says: ["etcd_consumers[0] (a) of cluster etcd: its user needs a password"]

  - name: A drop-in that limits memory is kept, reported and stays in effect
    in_test_all: the tests of the refusal drop_in
    prepare: |
      on etcd-1 sh -c 'mkdir -p /etc/systemd/system/etcd.service.d; printf "[Service]\nMemoryMax=4G\n" >/etc/systemd/system/etcd.service.d/memory.conf'
      on etcd-1 systemctl daemon-reload
    leaves: [etcd-1 process, ' revision ']
    alters: [etcd-1 process]
    says: ["etcd.service on {{ addresses[0] }} has drop-ins, which stay in effect: /etc/systemd/system/etcd.service.d/memory.conf"]

  - name: A turn that another run has, and that ends with its lease
    in_test_all: the tests of the refusal turn_taken
    prepare: |
      lease=$(etcdctl etcd-1 lease grant 600 | cut -d ' ' -f 2)
      etcdctl etcd-1 put --lease $lease /quorum.etcd/turn '{"host":"db-7","operation":"restart","member":"elsewhere","since":"2026-11-21T01:04:47Z"}'
      all cp /usr/bin/etcd /usr/local/bin/etcd-copy
    restore: etcdctl etcd-1 lease revoke $(etcdctl etcd-1 lease list | tail -n 1)
    # A change of the unit alone.
    set: {etcd_binary: /usr/local/bin/etcd-copy}
    args: [-l, "{{ addresses[0] }}", -e, etcd_timeout=8]
    fails: true
    refuses: [turn_taken]
    leaves: [revision, /etc/systemd/system/etcd.service, /etc/etcd/backup.json, /etc/etcd/autopilot.json]
    says:
      - "the restart of {{ addresses[0] }} has waited"
      - since 2026-11-21T01:04:47Z a run on db-7 has been doing the restart of elsewhere
      - the member was not changed; run the same command again once that run has ended

  - name: The playbooks use linear, whatever ansible.cfg says
    # The turn of a run that has died.
    prepare: |
      all cp /usr/bin/etcd /usr/local/bin/etcd-copy
      etcdctl etcd-1 put --lease $(etcdctl etcd-1 lease grant 8 | cut -d ' ' -f 2) /quorum.etcd/turn '{}'
    set: {etcd_binary: /usr/local/bin/etcd-copy}
    settings: {ANSIBLE_STRATEGY: free}
    leaves: [process, revision, /etc/systemd/system/etcd.service, /etc/etcd/backup.json, /etc/etcd/autopilot.json]
    alters: [etcd-1 process, etcd-2 process, etcd-3 process]
    proves: "{{ shared }}/apart {{ bed }} etcd-1 etcd-2 etcd-3"

  - name: No member is restarted while another one is down
    prepare: |
      lead etcd-3 etcd-1 etcd-2
      {{ testbed }} power-cut {{ bed }} etcd-2
      rm -f {{ bed_dir }}/connections/*
    set: {etcd_heartbeat_interval: 120}
    args: "{{ launch }}"
    fails: true
    refuses: [restart_voter_down]
    leaves: [revision, /etc/etcd/etcd.conf]
    says: [is not restarted, etcd-2, "1 of 3 voters would serve, and the quorum is 2", -e etcd_force=restart]

  - name: The override in the refusal restarts the named host
    in_test_all: the tests of the refusal restart_voter_down
    args: "{{ launch + ['-e', 'etcd_force=restart', '-l', addresses[2]] }}"
    leaves: [etcd-3 process, revision]
    alters: [etcd-3 process]
    unaudited: a host has no power

  # etcd cannot listen on port 22, which only a restart shows, because a trial start uses other ports. The leader restarts last.
  - name: After a forced restart has failed, the next one is not forced
    in_test_all: the tests of the refusal restart_voter_down
    prepare: lead etcd-1 etcd-3
    args: [-t, "etcd_config,etcd_launch", -e, etcd_force=restart, -e, etcd_timeout=40,
           -e, '{"etcd_config_extra": {"listen-metrics-urls": "http://0.0.0.0:22"}}']
    fails: true
    refuses: [restart_voter_down]
    unasked: true
    # The unit gets the capability for ports below 1024.
    leaves: [^etcd-3, /etc/etcd/etcd.conf, /etc/systemd/system/etcd.service]
    says: [does not stay up, is not restarted]

  - name: A cluster that does not run, and serial
    in_test_all: the tests of the refusal serial_batches
    prepare: |
      echo '- {hosts: etcd, gather_facts: false, serial: 1, roles: [quorum.etcd.etcd]}' >{{ site }}
      {{ all_stopped }}
    playbook: "{{ site }}"
    fails: true
    leaves: []
    refuses: [serial_batches]
    says: ["remove serial from the play, or start the cluster first"]

  - name: One run repairs all that, also with one fork, and data that root has copied belongs to etcd again
    prepare: |
      {{ all_stopped }}
      on etcd-3 chown -R root:root /data/etcd/member
    settings: {ANSIBLE_FORKS: 1}

  - name: A certificate authority that was lost is replaced, and members trust the new one first
    prepare: rm -r {{ bed_dir }}/files/pki/ca
    set: {etcd_force: new_ca}
    leaves: [process, revision, ' file ']
    says: [protect and back up]
    pending: true

  - name: A second run replaces the certificates
    restore: rm {{ bed_dir }}/group_vars/etcd/etcd_force.yml
    leaves: [revision, file /etc/etcd/server.crt]
    alters: [etcd-1 file /etc/etcd/server.crt, etcd-2 file /etc/etcd/server.crt, etcd-3 file /etc/etcd/server.crt]
