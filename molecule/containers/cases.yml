---
data: /var/lib/docker/volumes/kv/_data
programs: [-e, etcd_binary=/root/etcd-programs/etcd, --skip-tags, etcd_pause]
unaudited: the audit knows no containers
tools: |
  address() { cat {{ bed_dir }}/etcd-$1/address; }
  ask() { "$("{{ root }}/testbed/etcd/build" 3.6)/etcdctl" --endpoints "http://$(address $1):2379" --command-timeout 20s "${@:2}"; }
  ctr() { on etcd-$1 ctr --namespace k8s.io "${@:2}"; }
  image() { ctr $1 images list --quiet | grep '^local.invalid/etcd:'; }
  launch() {
    local own=http://$(address $1) cluster=kv1=http://$(address 1):2380,kv2=http://$(address 2):2380,kv3=http://$(address 3):2380
    ctr $1 run --detach --snapshotter native --runc-binary /root/runc --cpu-shares 0 --net-host --user 1001:1001 \
      --mount type=bind,src={{ data }},dst=/kv,options=rbind:rw "$(image $1)" kv \
      etcd --name kv$1 --data-dir /kv --listen-client-urls $own:2379 --advertise-client-urls $own:2379 \
      --listen-peer-urls $own:2380 --initial-advertise-peer-urls $own:2380 --initial-cluster $cluster
  }
  halt() { ctr $1 tasks delete --force kv; ctr $1 containers delete kv; }
  files() { all sh -c 'cd {{ data }}/$0 && find . -type f -exec sha256sum {} + | sort' "$1"; }
names: |
  all:
    hosts: {'{{ addresses[0] }}': {}, '{{ addresses[1] }}': {}, '{{ addresses[2] }}': {}}
    vars:
      ansible_user: root
      ansible_ssh_private_key_file: {{ bed_dir }}/key
      ansible_ssh_common_args: -o IdentitiesOnly=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR

steps:
  - name: A survivor has to be stopped first
    prepare: |
      {{ tools }}
      rm {{ bed_dir }}/group_vars/all.yml
      all sh -c 'systemctl disable --now kubelet; systemctl start containerd; install -d -o 1001 -g 1001 -m 700 {{ data }}'
      # ctr does not read the settings with which containerd runs pods on a test host.
      runc='for word; do shift; set -- "$@" "$word"; [ "$word" != create ] || set -- "$@" --no-new-keyring; done; exec runc-rootless "$@"'
      all sh -c 'printf "#!/bin/sh\n%s\n" "$0" >/root/runc; chmod +x /root/runc' "$runc"
      for n in 1 2 3; do launch $n; done
      await ask 1 put /old written
      for n in $(seq 20); do ask 1 put /new $n; done
      for n in 2 3; do halt $n; done
      has_no_leader() { ! ask 1 --command-timeout 1s get /old; }
      await has_no_leader
    playbook: etcd-recover.yml
    inventory: "{{ names }}"
    alone: true
    fails: true
    refuses: [still_running]
    says: ["a container or a script runs etcd on {{ addresses[0] }}", stop all of them]

  - name: Sound data only has to be started
    prepare: "{{ tools }} halt 1"
    playbook: etcd-recover.yml
    inventory: "{{ names }}"
    alone: true
    fails: true
    refuses: [not_taken_over]
    says: [start the containers]

  - name: Damaged data needs the programs of the image
    prepare: |
      {{ tools }}
      for n in 2 3; do on etcd-$n truncate --size 0 {{ data }}/member/snap/db; done
      files member >{{ bed_dir }}/files.sum
    playbook: etcd-recover.yml
    inventory: "{{ names }}"
    alone: true
    fails: true
    refuses: [not_taken_over]
    says: [copy them from the image, -e etcd_binary=/root/etcd-programs/etcd]
    proves: |
      {{ tools }}
      for n in 1 2 3; do
        ctr $n images mount --snapshotter native "$(image $n)" /mnt
        on etcd-$n cp -r /mnt/usr/local/bin /root/etcd-programs
        ctr $n images unmount --snapshotter native --rm /mnt
      done

  - name: Check mode writes nothing
    playbook: etcd-recover.yml
    inventory: "{{ names }}"
    alone: true
    args: "{{ programs + ['--check'] }}"
    says: ["data of a member on {{ addresses[0] }}, in {{ data }}", make new data directories]
    unaudited: "{{ unaudited }}"
    proves: all test ! -e {{ data }}.repaired

  - name: After the printed steps, the containers serve all keys, and the damaged data is kept
    playbook: etcd-recover.yml
    inventory: "{{ names }}"
    alone: true
    args: "{{ programs }}"
    fails: true
    recap: 4
    says: [complete through revision, start these members at once]
    omits: [password]
    proves: |
      {{ tools }}
      files member | diff {{ bed_dir }}/files.sum -
      steps=$(printed | tr -s ' \n' ' ' | grep -o "$(address 3): chown [^;]*" | head -1)
      all sh -ec "${steps#*: }"
      for n in 1 2 3; do launch $n; done
      await ask 3 put /after written
      for n in 1 2 3; do [[ $(ask $n get --print-value-only /old) == written && $(ask $n get --print-value-only /new) == 20 ]]; done
      [[ $(ask 1 member list | grep -c ', started, kv[123], ') == 3 ]]
      files member.old | diff {{ bed_dir }}/files.sum -
      for n in 1 2 3; do halt $n; done
