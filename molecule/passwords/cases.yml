---
kept: "{{ bed_dir }}/files/pki/passwords/etcd"
members_have_it: |
  for host in etcd-1 etcd-2 etcd-3; do test "$(on $host cat /etc/etcd/etcd.pass)" = "$(<{{ kept }})"; done
  never_prints "$(<{{ kept }})" printed
  staged files | diff /dev/null -

steps:
  - name: A new cluster gets a random password, which no output shows
    args: [-vvv]
    predicted: true
    proves: |
      {{ members_have_it }}
      test "$(stat -c %a {{ kept }})" = 600

  - name: The status of a second controller asks the members, and writes nothing
    prepare: mv {{ kept }} {{ bed_dir }}/first
    playbook: etcd-status.yml
    args: [-vvv, -e, etcd_status_strict=true]
    recap: 0
    pending: true
    proves: |
      test ! -e {{ kept }}
      never_prints "$(<{{ bed_dir }}/first)" printed

  - name: Without the CA, its run asks the members too, and is refused for that alone
    prepare: mv {{ bed_dir }}/files/pki {{ bed_dir }}/pki.away
    restore: mv {{ bed_dir }}/pki.away {{ bed_dir }}/files/pki
    fails: true
    leaves: []
    says: [Ask the members not in this run, -e etcd_force=new_ca]
    proves: |
      never_prints 'another root password' printed

  - name: Its run keeps their password, also for one host
    args: [-l, "{{ addresses[1] }}"]
    leaves: []
    recap: 1
    proves: cmp {{ kept }} {{ bed_dir }}/first

  - name: A play has it after the role, also from an encrypted file, which git may take
    prepare: |
      cd {{ bed_dir }}
      echo Vault.Password >vault
      {{ root }}/.venv/bin/ansible-vault encrypt --vault-password-file vault {{ kept }}
    playbook: molecule/passwords/site.yml
    args: [--vault-password-file, "{{ bed_dir }}/vault", -e, "expected_file={{ bed_dir }}/first"]
    leaves: []
    proves: |
      test "$(staged files)" = files/pki/passwords/etcd
      cp {{ bed_dir }}/first {{ kept }}

  - name: A kept password that the members do not have is refused
    prepare: echo Of.Another.Time >{{ kept }}
    restore: rm {{ kept }}
    fails: true
    leaves: []
    says: ["{{ kept }}: delete that file"]

  - name: The inventory may ask for the public password
    prepare: |
      setting etcd_root_password Etcd.Root
      echo "etcd_root_password_previous: $(<{{ bed_dir }}/first)" >{{ bed_dir }}/previous.yml
    args: [-e, "@{{ bed_dir }}/previous.yml"]
    says: [has the root password Etcd.Root in the inventory]

  - name: A cluster with the public password is refused
    prepare: rm {{ bed_dir }}/group_vars/etcd/etcd_root_password.yml
    fails: true
    leaves: []
    says: ['"etcd_root_password: Etcd.Root"', -e etcd_root_password_previous=Etcd.Root]

  - name: It is still saved
    prepare: cp {{ bed_dir }}/etcd.ledger {{ bed_dir }}/public.ledger
    playbook: etcd-backup.yml
    args: [-t, "all,etcd_fetch"]
    proves: cp {{ bed_dir }}/files/backups/etcd-etcd-*.db {{ bed_dir }}/public.db
    unaudited: the audit rejects the public password

  - name: A recovery still replaces a member of it
    prepare: on etcd-3 sh -c 'systemctl stop etcd; rm -r /data/etcd'
    playbook: etcd-recover.yml
    args: [--skip-tags, etcd_pause]
    proves: own etcd-3 get / && test ! -e {{ kept }}
    unaudited: the audit rejects the public password

  - name: The command of the refusal gives it a random one
    args: [-l, etcd, -e, etcd_root_password_previous=Etcd.Root]
    leaves: [file /etc/etcd/etcd.pass, file /etc/etcd/users.json, authentication]
    proves: "{{ members_have_it }}"

  - name: A snapshot from before does not bring the public one back
    playbook: etcd-restore.yml
    args: [-e, "etcd_snapshot={{ bed_dir }}/public.db", --skip-tags, etcd_pause]
    says: ['cluster etcd is restored: 3 members with equal hashes']
    proves: |
      cp {{ bed_dir }}/public.ledger {{ bed_dir }}/etcd.ledger
      {{ members_have_it }}
