---
lose: sh -c 'systemctl stop etcd; rm -r /data/etcd/member'
has_one_learner: "[[ $(etcdctl etcd-1 member list | sed 's/.*, //' | sort | xargs) == 'false false false true' ]]"
database: "etcd_snapshot={{ addresses[3] }}:/data/etcd/member/snap/db"

steps:
  - name: All founders vote
    unaudited: other journeys begin like this

  - name: One leaves
    playbook: etcd-rm.yml
    args: [-l, "{{ addresses[3] }}", --skip-tags, etcd_pause]
    unaudited: the inventory still has it

  - name: It joins as a learner
    prepare: |
      mkdir -p {{ bed_dir }}/host_vars/{{ addresses[3] }}
      echo 'etcd_learner: true' >{{ bed_dir }}/host_vars/{{ addresses[3] }}/learner.yml
    args: [-e, etcd_init=existing]
    omits: [odd number]
    proves: "{{ has_one_learner }}; etcdctl etcd-4 endpoint health"
    unaudited: &voters the audit expects only voters

  - name: The cluster is healthy
    playbook: etcd-recover.yml
    says: [no problems found]
    unaudited: *voters

  - name: A lost voter is replaced
    prepare: on etcd-2 {{ lose }}
    playbook: etcd-recover.yml
    args: [--skip-tags, etcd_pause]
    proves: "{{ has_one_learner }}; own etcd-2 put last write"
    unaudited: *voters

  - name: Only the learner is left
    prepare: await on etcd-4 grep --quiet last /data/etcd/member/snap/db; all {{ lose }}
    playbook: etcd-recover.yml
    fails: true
    says: ["-e {{ database }}"]
    omits: [etcd_recover_from]

  - name: The cluster is restored from its database
    playbook: etcd-recover.yml
    args: [-e, "{{ database }}", -e, etcd_force=unhashed, --skip-tags, etcd_pause]
    proves: "[[ $(etcdctl etcd-1 get last --print-value-only) == write ]]"
    unaudited: the learner votes until it joins again
