---
tools: . {{ shared }}/kubeadm.sh {{ bed }}
restoring: [-e, "etcd_snapshot={{ bed_dir }}/saved.db", -e, etcd_force=in_use]

steps:
  - name: Each restore is finished or rolled back, and old and restored data never run together
    prepare: "{{ tools }}; adopt; save"
    playbook: etcd-restore.yml
    args: "{{ restoring }}"
    proves: "{{ tools }}; . {{ root }}/molecule/kubeadm_kills/kills.sh"
    foreign: true
