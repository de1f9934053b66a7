---
tools: . {{ shared }}/kubeadm.sh {{ bed }}
restoring: [-e, "etcd_snapshot={{ bed_dir }}/saved.db", -e, etcd_force=in_use]
intact: "{{ tools }}; has saved"

steps:
  - name: The status names the kubelet for a member that is down
    prepare: |
      {{ tools }}
      adopt
      save
      stop_member etcd-3
      record down
    playbook: etcd-status.yml
    says: [systemctl start kubelet]
    unaudited: a member is down

  - name: A recovery starts it
    playbook: etcd-recover.yml
    omits: [rename]
    proves: "{{ tools }}; await are_ready"
    foreign: true

  - name: A node whose manifest lists an earlier cluster gets its data back, with programs from containerd
    prepare: "{{ tools }}; lose_data etcd-2; record data_lost"
    playbook: etcd-recover.yml
    says: [is gone, done - start the control plane]
    leaves: [^etcd-2]
    proves: "{{ intact }}"
    foreign: true

  - name: So does the first node, which has created an empty cluster meanwhile
    prepare: |
      {{ tools }}
      # With the same IDs, a new leader of the others would send it the whole log of so young a cluster.
      await move_leader etcd-3
      hosts cut etcd-1
      lose_data etcd-1
      await etcdctl etcd-1 put /empty cluster
      await on etcd-1 grep -q /empty /var/lib/etcd/member/snap/db
      hosts reconnect etcd-1
      rm -f {{ bed_dir }}/connections/*
      record first_lost
    playbook: etcd-recover.yml
    says: [has created an empty cluster of its own]
    leaves: [^etcd-1]
    proves: "{{ intact }}"
    foreign: true

  - name: Damaged data is recognized in the log of the pod
    prepare: |
      {{ tools }}
      stop_member etcd-3
      on etcd-3 sh -c 'dd if=/dev/urandom of=/var/lib/etcd/member/snap/db bs=4096 count=2 conv=notrunc; systemctl start kubelet'
    playbook: etcd-recover.yml
    says: [is damaged, /var/log/pods]
    proves: "{{ intact }}"
    foreign: true

  - name: The autopilot repairs that too, but not while the kubelet is stopped
    playbook: etcd-monitor.yml
    args: [-t, etcd_autopilot, -e, etcd_autopilot=true]
    proves: |
      {{ tools }}
      . {{ root }}/molecule/autopilot/helpers.sh
      stop_member etcd-2
      on etcd-2 dd if=/dev/urandom of=/var/lib/etcd/member/snap/db bs=4096 count=2 conv=notrunc
      idle; minute
      is_down etcd-2
      on etcd-2 systemctl start kubelet
      replaces() { minute; on etcd-2 journalctl --unit etcd-autopilot | grep 'replaced its member'; }
      patience=180 await replaces
      patience=180 await are_ready
      has saved
      play etcd-monitor.yml -t etcd_autopilot -e etcd_autopilot=false
    foreign: true

  - name: Without a majority, the user has to choose, although empty clusters serve
    prepare: |
      {{ tools }}
      lose_data etcd-1 etcd-2
      await on etcd-1 grep -q peerURLs /var/lib/etcd/member/snap/db
      record majority_lost
      # The manifest as kubeadm upgrade writes it, with no other member.
      stop_member etcd-2
      on etcd-2 sed -i -e /initial-cluster-state/d -e 's|cluster=.*|cluster=etcd-2=https://{{ addresses[1] }}:2380|' /etc/kubernetes/manifests/etcd.yaml
      lose_data etcd-2
      await on etcd-2 grep -q peerURLs /var/lib/etcd/member/snap/db
      manifests >{{ bed_dir }}/manifests
      play etcd-adopt.yml -e etcd_adopt_inventory={{ bed_dir }}/again.yml
      diff <(grep -v '^#' {{ bed_dir }}/adopted.yml) <(grep -v '^#' {{ bed_dir }}/again.yml)
    playbook: etcd-recover.yml
    fails: true
    recap: 0
    says: ["etcd_recover_from={{ addresses[2] }}"]

  - name: The cluster continues with the node that is left
    playbook: etcd-recover.yml
    args: [-e, "etcd_recover_from={{ addresses[2] }}"]
    says: [done - force-new-cluster, systemctl restart kubelet]
    proves: "{{ intact }}"
    foreign: true

  - name: All data is lost, and a snapshot brings it back
    prepare: |
      {{ tools }}
      lose_data "${nodes[@]}"
      for node in etcd-1 etcd-2; do await on $node grep -q peerURLs /var/lib/etcd/member/snap/db; done
      await etcdctl etcd-1 endpoint health
      record all_lost
    playbook: etcd-recover.yml
    args: "{{ restoring[:2] }}"
    proves: "{{ tools }}; is_back_at saved"
    foreign: true

  - name: A reinstalled node loses its member, and kubeadm renews certificates and joins it again
    prepare: "{{ tools }}; hosts replace etcd-2; rm -f {{ bed_dir }}/connections/*; record reinstalled"
    playbook: etcd-recover.yml
    fails: true
    says: [kubeadm join --control-plane]
    proves: |
      {{ tools }}
      [[ $(etcdctl etcd-1 member list | wc -l) == 2 ]]
      for node in etcd-1 etcd-3; do on $node kubeadm certs renew all; done
      kubeadm join etcd-2
      audit --foreign

  - name: NOSPACE ends
    prepare: |
      {{ tools }}
      for node in "${nodes[@]}"; do
        on $node sed -i '/- --name=/a\    - --quota-backend-bytes=16777216' /etc/kubernetes/manifests/etcd.yaml
        await on $node pgrep -f quota-backend-bytes
        await etcdctl $node endpoint health
      done
      manifests >{{ bed_dir }}/manifests
      while head -c 700000 /dev/urandom | base64 | etcdctl etcd-1 put /large; do :; done
      etcdctl etcd-1 alarm list | grep NOSPACE
    set: {etcd_quota_backend_bytes: 16777216}
    playbook: etcd-recover.yml
    says: ["done - compact, defragment and disarm NOSPACE"]
    proves: "{{ tools }}; await are_ready; has saved"
    foreign: true

  - name: A node that is gone for good leaves the cluster
    prepare: "{{ tools }}; hosts power-cut etcd-3; rm -f {{ bed_dir }}/connections/*"
    playbook: etcd-rm.yml
    args: [-l, "{{ addresses[2] }}"]
    says: [kubectl delete node]
    proves: "{{ tools }}; [[ $(etcdctl etcd-1 member list | wc -l) == 2 ]]"
    unaudited: the inventory still has it
