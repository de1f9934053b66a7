---
cases:
  - name: Ansible calls modules in all its ways
    playbook: molecule/no_python/ways.yml
    args: [-vvv, -l, "!{{ addresses[3] }}", -e, etcd_root_password=Molecule.Root.7]
    omits: [Not.For.Logs, Molecule.Root.7]
    recap: 9
    proves: |
      on etcd-1 test ! -e /etc/preview
      [[ $(cat {{ bed_dir }}/*.local) == "$(printf here%.0s 1 2 3)" ]]

  - name: A play sets and reads keys
    prepare: on etcd-1 tar -cC /etc etcd | tar -xC {{ bed_dir }}
    playbook: molecule/shared/keys.yml
    args: [-e, "files={{ bed_dir }}/etcd"]
    settings: {ETCDCTL_PASSWORD: Of.Another.User}

  - name: A user who may become root patches and reboots a host
    prepare: on etcd-3 touch /run/old
    playbook: etcd-maintain.yml
    args: [-t, etcd_reboot, -e, etcd_maintain_tasks=molecule/shared/patch.yml, -e, etcd_maintain_tasks_after=molecule/shared/patch.yml,
           -e, ansible_user=admin, -l, "{{ addresses[2] }}"]
    proves: |
      on etcd-3 sh -c 'test ! -e /run/old && test $(wc -l </var/log/patches) = 2'
      {{ shared }}/supervisor {{ bed }} etcd-2 ours

  - name: A changed executable is detected before it runs, and replaced
    playbook: &call molecule/no_python/call.yml
    args: [-e, ansible_user=admin]
    prepare: |
      on etcd-4 sh -c 'mkdir -p /root/.ansible/quorum.etcd'
      name=$(on etcd-1 ls /root/.ansible/quorum.etcd)
      harm() { on "$1" sh -c "cd /root/.ansible/quorum.etcd; $2" "$name"; }
      script='printf "#!/bin/sh\ntouch /ran\n"'
      harm etcd-1 'n=$(od -An -tu1 -j 1000000 -N 1 $0); printf "\\$(printf %o $((n ^ 1)))" |
        dd of=$0 bs=1 seek=1000000 conv=notrunc status=none'
      harm etcd-2 'truncate -s -1 $0; for n in 1 2 3 4; do touch -d "-$n days" $(printf %064d $n); done'
      harm etcd-3 "$script >\$0; cp \$0 $(printf %064d 1); chmod 777 \$0 ."
      harm etcd-4 "chmod 700 .; $script >/root/other; chmod 700 /root/other; ln -sf /root/other \$0"
      for host in etcd-1 etcd-2 etcd-3 etcd-4; do harm $host '! echo "$0  $0" | sha256sum --check --status'; done
    proves: |
      name=$(on etcd-1 ls /root/.ansible/quorum.etcd)
      for host in etcd-1 etcd-2 etcd-3 etcd-4; do
        [[ $(on $host sh -c 'cd /root/.ansible/quorum.etcd; stat -c "%U %a %F," . $0; sha256sum $0' $name) \
          == $'root 700 directory,\nroot 700 regular file,\n'"$name  $name" ]]
        on $host test ! -e /ran
      done
      # Of the older versions, two are kept, and none where others could have written.
      [[ $(on etcd-2 sh -c 'cd /root/.ansible/quorum.etcd; echo 0000*') == "$(printf '%064d %064d' 1 2)" ]]
      [[ $(on etcd-3 ls /root/.ansible/quorum.etcd) == $name ]]

  - name: If the executable cannot be stored or started, the message names the next step
    in_test_all: the action plugin's tests
    playbook: *call
    args: [-l, "!{{ addresses[3] }}"]
    prepare: |
      on etcd-1 mount -t tmpfs -o noexec,mode=700 tmpfs /root/.ansible
      on etcd-2 mount -t tmpfs -o ro,mode=700 tmpfs /root/.ansible
      on etcd-3 mount -t tmpfs -o size=256k,mode=700 tmpfs /root/.ansible
    fails: true
    refuses: [io]
    says:
      - "cannot run etcd_info on {{ addresses[0] }}: the stored executable may not be started"
      - "cannot run etcd_info on {{ addresses[1] }}: the executable cannot be stored"
      - "cannot run etcd_info on {{ addresses[2] }}: the executable cannot be stored"
      - "Read-only file system"
      - "No space left on device"
      - /root/.ansible/quorum.etcd
      - set quorum_etcd_cache_dir to a directory that root can write and start programs from

  - name: quorum_etcd_cache_dir solves that
    in_test_all: the action plugin's tests
    playbook: *call
    args: [-l, "!{{ addresses[3] }}", -e, quorum_etcd_cache_dir=/var/cache]
    proves: |
      for host in etcd-1 etcd-2 etcd-3; do
        [[ $(on $host find /var/cache/quorum.etcd.0 ! -name '.seen.*' -printf '%P %U %m,') =~ ^' 0 700,'[0-9a-f]{64}' 0 700,'$ ]]
        on $host sh -c 'umount /root/.ansible; rm -r /var/cache/quorum.etcd.0'
      done

  - name: A machine without an executable for its architecture
    in_test_all: the action plugin's tests
    playbook: *call
    args: [-l, "{{ addresses[0] }}"]
    prepare: on etcd-1 sh -c 'printf "#!/bin/sh\necho riscv64\n" >/usr/local/bin/uname; chmod +x /usr/local/bin/uname'
    restore: on etcd-1 rm /usr/local/bin/uname
    fails: true
    refuses: [io]
    says:
      - "cannot run etcd_info on {{ addresses[0] }}: the machine is riscv64, and this collection holds executables for"

  - name: A task in the background
    in_test_all: the action plugin's tests
    playbook: *call
    args: [-l, "{{ addresses[0] }},{{ addresses[3] }}", -e, seconds=10]
    fails: true
    refuses: [invalid_option]
    says:
      - "cannot run etcd_info on {{ addresses[0] }}: async needs Python on the target; remove"

  - name: Commands with a terminal, without standard input
    in_test_all: the action plugin's tests
    playbook: *call
    args: [-e, ansible_user=admin, -e, ansible_ssh_extra_args=-tt]
    proves: |
      for host in etcd-1 etcd-4; do
        [[ $(on $host find /home/admin/.ansible -printf '%P ') == ' tmp ' ]]
        prints_nothing on $host find /tmp -user admin
      done

  - name: A user without become
    in_test_all: the action plugin's tests
    playbook: *call
    args: [-e, ansible_user=admin, -e, ansible_become=false]
    proves: |
      for host in etcd-1 etcd-4; do
        [[ $(on $host find /home/admin/.ansible/quorum.etcd ! -name '.seen.*' -printf '%P %u %m,') =~ ^' admin 700,'[0-9a-f]{64}' admin 700,'$ ]]
      done

  - name: The executable as a module in the playbook's library directory
    in_test_all: the tests in crates/app/quorum-etcd/tests/calls/ansible.rs
    playbook: "{{ bed_dir }}/plain.yml"
    prepare: |
      cd {{ bed_dir }}
      mkdir library
      cp -L "${STAGE:-{{ root }}/target/collection}/ansible_collections/quorum/etcd/plugins/plugin_utils/_bin/$(uname -m)/etcd_info" library/etcd_info
      cat >plain.yml <<'END'
      - hosts: etcd
        gather_facts: false
        become: true
        tasks: &tasks
          - etcd_info: {endpoints: [http://127.0.0.1:1]}
            register: found
          - debug: {msg: "{{ '{{' }} inventory_hostname {{ '}}' }} says {{ '{{' }} found.etcd.data.state {{ '}}' }}"}
      - hosts: localhost
        connection: local
        gather_facts: false
        tasks: *tasks
      END
    args: [-e, ansible_user=admin]
    says: ["{{ addresses[0] }} says member", "{{ addresses[3] }} says absent", localhost says absent]
