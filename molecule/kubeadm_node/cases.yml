---
tools: . {{ shared }}/kubeadm.sh {{ bed }} 1

steps:
  - name: The static pod is backed up, and its snapshot passes a drill and is fetched
    prepare: |
      {{ tools }}
      adopt
      # The command line finds the certificates of a node that has no settings of ours.
      on etcd-1 sh -c 'cat >/root/quorum-etcd; chmod +x /root/quorum-etcd' \
        <{{ root }}/target/collection/ansible_collections/quorum/etcd/plugins/plugin_utils/_bin/"$(uname -m)"/quorum-etcd
      on etcd-1 /root/quorum-etcd get --object namespace/kube-system | grep -x 'kind: Namespace'
      touch {{ bed_dir }}/saved.ledger
    set: {etcd_backup_schedule: 2199-01-01 UTC}
    playbook: etcd-backup.yml
    args: [-t, "all,etcd_drill,etcd_fetch"]
    says: [the restored data matches the snapshot]
    foreign: true
    proves: cp {{ bed_dir }}/files/backups/etcd-*.db {{ bed_dir }}/saved.db

  - name: One command restores the control plane
    prepare: "{{ tools }}; spoil; has spoiled"
    playbook: etcd-restore.yml
    args: [-e, "etcd_snapshot={{ bed_dir }}/saved.db", -e, etcd_force=in_use, --skip-tags, etcd_pause]
    says: [the API server is ready on, the previous data is kept]
    foreign: true
    proves: |
      {{ tools }}
      is_back_at saved
      {{ shared }}/supervisor {{ bed }} etcd-1 pod
      await are_ready

  # The rollback gives the node the first ID again, as kubeadm init would.
  - name: No snapshot is fetched of a cluster that its descendant has replaced
    in_test_all: the test only_the_data_of_a_descendant_displaces_a_cluster
    prepare: |
      play() { {{ shared }}/play {{ bed }} "$@" -e etcd_force=in_use -e etcd_backup_window=1 --skip-tags etcd_pause; }
      play etcd-backup.yml -t all,etcd_fetch
      play etcd-restore.yml -t etcd_rollback
      on etcd-1 sh -c 'rm /var/backups/etcd/*-from-*'
      play etcd-backup.yml
      play etcd-restore.yml -e etcd_snapshot={{ bed_dir }}/files/backups/"$(ls {{ bed_dir }}/files/backups | grep -- -from-)"
    playbook: etcd-backup.yml
    args: [-t, etcd_fetch]
    fails: true
    says: [belongs to another cluster with this name, to take one now]
    proves: "{{ shared }}/play {{ bed }} etcd-status.yml | grep 'last backup: none on record'"
