---
db: /var/lib/etcd/member/snap/db
tools: |
  . {{ shared }}/kubeadm.sh {{ bed }} 1
  objects() { kubectl etcd-1 -n shop get configmaps,secrets --output json | jq --sort-keys .items; }
  # Creates an object, which is then the last write. The API server stops first, because it writes all the time.
  create_last() {
    kubectl etcd-1 -n shop create configmap "$1" --from-literal "value=mark-of-$1"
    objects >{{ bed_dir }}/objects.json
    on etcd-1 sh -c 'systemctl stop kubelet; pkill -KILL -x kube-apiserver'
    await on etcd-1 grep --quiet "mark-of-$1" {{ db }}
  }
  # offset FILE TEXT: where the file has that text last.
  offset() { on etcd-1 sh -c 'grep --text --byte-offset --only-matching "$1" $0 | tail -n 1 | cut -d: -f1' "$@"; }
  zero() { on etcd-1 sh -c 'dd if=/dev/zero of="$(ls $0)" bs=1 seek=$1 count=$2 conv=notrunc status=none' "$@"; }
  # number OFFSET BYTES: in the database.
  number() { on etcd-1 od --address-radix=n --format="u$2" --skip-bytes="$1" --read-bytes="$2" {{ db }} | xargs; }
  # The first page of the leaf at an offset. Only that has a header: its own number, and at byte 12 how many pages follow.
  leaf_at() {
    local page=$(($1 / 4096)) first=$(($1 / 4096))
    until [[ $(number $((first * 4096)) 8) == "$first" ]]; do first=$((first - 1)); done
    echo $((first + $(number $((first * 4096 + 12)) 4) >= page ? first : page))
  }
  has_crashed() { on etcd-1 sh -c 'grep -Eq "panic|fatal" /var/log/pods/kube-system_etcd-*/etcd/*.log'; }
  power_on() { on etcd-1 sh -c 'rm -f /var/log/pods/kube-system_etcd-*/etcd/*.log; systemctl start kubelet'; await has_crashed; }
is_whole: |
  {{ tools }}
  await are_ready
  objects | diff {{ bed_dir }}/objects.json -
  manifests | diff - {{ bed_dir }}/manifests
quick: [--skip-tags, etcd_pause]

steps:
  - name: The database is older than the raft snapshot
    prepare: |
      {{ tools }}
      adopt
      on etcd-1 sh -c 'systemctl stop kubelet; sed -i s/snapshot-count=10000/snapshot-count=50/ /etc/kubernetes/manifests/etcd.yaml'
      manifests >{{ bed_dir }}/manifests
      stop_member etcd-1
      # An API server that outlives etcd is ready before all its connections are, and a first write may time out.
      on etcd-1 sh -c 'pkill -KILL -x kube-apiserver; systemctl start kubelet'
      await are_ready
      # The copy has seen that start. Otherwise a transaction of the kubelet that fails by chance would be in doubt.
      kubectl etcd-1 -n shop create configmap seen --from-literal value=mark-of-seen
      await on etcd-1 grep --quiet mark-of-seen {{ db }}
      on etcd-1 sh -c 'pkill -STOP -x etcd; cp {{ db }} /root/older.db; pkill -CONT -x etcd'
      for n in $(seq 60); do printf 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: map-%s}\n---\n' $n; done | kubectl etcd-1 -n shop create -f -
      create_last older
      stop_member etcd-1
      on etcd-1 cp /root/older.db {{ db }}
      power_on
    playbook: etcd-recover.yml
    args: "{{ quick }}"
    says: [is older than its raft snapshot, complete through revision]
    foreign: true
    proves: "{{ is_whole }}"

  - name: An entry at the end of the log has 32 zero bytes
    prepare: |
      {{ tools }}
      create_last entry
      stop_member etcd-1
      zero '/var/lib/etcd/member/wal/*.wal' "$(offset '/var/lib/etcd/member/wal/*.wal' mark-of-entry)" 32
      power_on
    playbook: etcd-recover.yml
    args: "{{ quick }}"
    says: [is damaged at byte, complete through revision]
    foreign: true
    proves: "{{ is_whole }}"

  - name: A leaf of the last transaction is zeroed
    prepare: |
      {{ tools }}
      create_last leaf
      stop_member etcd-1
      pages=$(for at in $(on etcd-1 grep --text --byte-offset --only-matching mark-of-leaf {{ db }} | cut -d: -f1); do leaf_at $at; done)
      for page in $pages; do zero {{ db }} $((page * 4096)) 4096; done
      power_on
    playbook: etcd-recover.yml
    args: [-e, etcd_force=salvage, --skip-tags, etcd_pause]
    says: [in the bucket key, cluster etcd is restored]
    foreign: true
    proves: "{{ is_whole }}"
