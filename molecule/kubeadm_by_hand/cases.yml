---
tools: . {{ shared }}/kubeadm.sh {{ bed }} 1

steps:
  - name: A node with a new address gets the steps that move it
    prepare: |
      {{ tools }}
      new={{ addresses[0] }}
      hosts move etcd-1 "${new%.*}.21"
      adopt
      save
      hosts move etcd-1 "$new"
      sed "s/${new%.*}.21/$new/" {{ bed_dir }}/adopted.yml >{{ bed_dir }}/inventory.yml
      stop_member etcd-1
      on etcd-1 systemctl start kubelet
      record new_address
    playbook: etcd-recover.yml
    fails: true
    refuses: [address_changed]
    says: [which no interface of that node has, kubeadm init phase certs all]
    proves: |
      {{ tools }}
      new={{ addresses[0] }}
      on etcd-1 sh -ec "cd /etc/kubernetes
        sed -i 's/${new%.*}.21/$new/g' /root/kubeadm.yaml /etc/hosts manifests/*.yaml *.conf
        mv pki/apiserver.* pki/etcd/server.* pki/etcd/peer.* /root
        kubeadm init phase certs all --config /root/kubeadm.yaml && systemctl restart kubelet"

  - name: After these steps, a recovery changes the peer URL
    prepare: |
      {{ tools }}
      patience=300 await etcdctl etcd-1 endpoint health
    playbook: etcd-recover.yml
    args: [--skip-tags, etcd_pause]
    says: ["change the peer URL of its member to https://{{ addresses[0] }}:2380"]
    unaudited: the API server needs time, so the step's own commands run it
    proves: |
      {{ tools }}
      etcdctl etcd-1 member list | grep -F ', https://{{ addresses[0] }}:2380,'
      patience=300 await are_ready
      manifests >{{ bed_dir }}/manifests
      has saved
      audit --foreign

  - name: After a restore by hand to another hostPath, the status names that, and the member stays the only one
    prepare: |
      {{ tools }}
      stop_member etcd-1
      on etcd-1 /proc/self/fd/3 snapshot restore /root/saved.db --data-dir /var/lib/restored 3<"$("$root/testbed/etcd/build" 3.6)/etcdutl"
      on etcd-1 sed -i 's,path: /var/lib/etcd$,path: /var/lib/restored,' /etc/kubernetes/manifests/etcd.yaml
      on etcd-1 systemctl start kubelet
      patience=300 await etcdctl etcd-1 endpoint health
      record other_directory
    playbook: etcd-status.yml
    says: [with 1 of 1 members, has its data in /var/lib/restored]
    unaudited: the inventory has the old directory

  - name: After the loss of all nodes, the steps of the guide restore the objects, and a node can join
    prepare: |
      {{ tools }}
      on etcd-1 sh -c 'cd /; tar --create root/kubeadm.yaml etc/hosts etc/kubernetes/encryption etc/kubernetes/pki/sa.* \
        etc/kubernetes/pki/*ca.* etc/kubernetes/pki/etcd/ca.*' >{{ bed_dir }}/keys.tar
      cp {{ bed_dir }}/inventory.yml {{ bed_dir }}/adopted.yml
      hosts replace etcd-1
      hosts add --etcd kubeadm
      rm -f {{ bed_dir }}/connections/*
      cp {{ bed_dir }}/adopted.yml {{ bed_dir }}/inventory.yml
      on etcd-1 sh -ec 'tar --extract --directory /; systemctl start containerd; kubeadm init --config /root/kubeadm.yaml' <{{ bed_dir }}/keys.tar
      manifests >{{ bed_dir }}/manifests
      record initialized
    playbook: etcd-restore.yml
    args: [-e, "etcd_snapshot={{ bed_dir }}/saved.db", -e, "etcd_force=in_use,other_cluster", --skip-tags, etcd_pause]
    foreign: true
    proves: |
      {{ tools }}
      is_back_at saved
      for phase in mark-control-plane bootstrap-token; do on etcd-1 kubeadm init phase $phase --config /root/kubeadm.yaml; done
      kubeadm join-worker etcd-2
