---
tools: . {{ shared }}/kubeadm.sh {{ bed }} 1

steps:
  - name: The static pod is backed up, and its snapshot passes a drill and is fetched
    prepare: |
      {{ tools }}
      adopt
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
    proves: "{{ tools }}; is_back_at saved"
