---
tools: . {{ shared }}/kubeadm.sh {{ bed }}
restoring: [-e, "etcd_snapshot={{ bed_dir }}/saved.db", -e, etcd_force=in_use]
watch: "{{ shared }}/watch {{ bed }}"
late: -n late get namespace/late configmap/settings secret/token -o custom-columns=:.metadata.uid,:.data.value,:.status.phase
api_server: /etc/kubernetes/manifests/kube-apiserver.yaml
kubelet: /var/lib/kubelet/config.yaml
encryption: /etc/kubernetes/encryption/config.yaml

steps:
  - name: Static pods get backups, and drills with the programs of their image
    prepare: |
      {{ tools }}
      {{ watch }} host
      hosts add --etcd kubeadm
      cp {{ bed_dir }}/inventory.yml {{ bed_dir }}/all.yml
      sed -i /^infra:/d {{ bed_dir }}/inventory.yml
      adopt
      kubeadm join-worker etcd-5
      sed -n '/^all:/,/ansible_ssh_common_args/p' {{ bed_dir }}/all.yml >>{{ bed_dir }}/inventory.yml
      echo "workers: {hosts: {$(<{{ bed_dir }}/etcd-5/address): }}" >>{{ bed_dir }}/inventory.yml
    set: {etcd_backup_schedule: 2199-01-01 UTC}
    playbook: etcd-backup.yml
    args: [-t, "all,etcd_drill"]
    says: [the restored data matches the snapshot]
    foreign: true

  - name: No node reboots if its kubelet is stopped, its runtime would not start, or a pod has two manifests
    prepare: |
      all touch /run/old
      on etcd-1 cp /etc/kubernetes/manifests/kube-scheduler.yaml /etc/kubernetes/manifests/scheduler.bak
      on etcd-2 systemctl disable containerd
      on etcd-3 systemctl stop kubelet
    restore: |
      on etcd-1 sh -c 'rm /etc/kubernetes/manifests/scheduler.bak; systemctl restart kubelet'
      on etcd-2 systemctl enable containerd
      on etcd-3 systemctl start kubelet
    playbook: etcd-maintain.yml
    args: [-t, etcd_reboot]
    fails: true
    refuses: [manifest_unusable, reboot_unsafe]
    says: [systemctl enable containerd.service, "the kubelet of {{ addresses[2] }} is not healthy (its unit is inactive)", scheduler.bak]
    proves: all test -e /run/old

  - name: Tasks that break a kubelet end the run, although its pods go on
    prepare: |
      echo '[raw: "cp -p {{ kubelet }} /root && echo maxPods: many >>{{ kubelet }} && systemctl restart kubelet"]' >{{ bed_dir }}/bad.yml
    restore: all sh -c 'test ! -e /root/config.yaml || { mv /root/config.yaml {{ kubelet }}; systemctl restart kubelet; touch /run/broken; }'
    playbook: etcd-maintain.yml
    args: [-t, etcd_reboot, -e, "etcd_maintain_tasks={{ bed_dir }}/bad.yml", -e, etcd_reboot_when=needed]
    fails: true
    refuses: [reboot_unsafe]
    says: ["is not healthy (http://127.0.0.1:10248/healthz"]
    proves: test "$(all sh -c 'test ! -e /run/broken || hostname' | wc -l)" = 1

  - name: A node whose API server does not survive the tasks is not finished, and no other one gets a turn
    prepare: |
      spoil='cp -p {{ api_server }} /root && sed -i s/--allow-privileged/--unknown/ {{ api_server }} && pkill -KILL -x kube-apiserver'
      echo "[raw: '$spoil']" >{{ bed_dir }}/bad.yml
      {{ tools }}
      ! play etcd-maintain.yml -t etcd_reboot -l {{ addresses[1] }} -e etcd_maintain_tasks={{ bed_dir }}/bad.yml -e etcd_reboot_when=never \
        -e etcd_reboot_timeout=10 || exit 1
      on etcd-2 test ! -e /var/lib/quorum-etcd-reboot.json
    restore: |
      {{ tools }}
      on etcd-2 sh -c 'mv /root/kube-apiserver.yaml {{ api_server }}; systemctl restart kubelet'
      patience=180 await are_ready
    playbook: etcd-maintain.yml
    args: [-t, etcd_reboot]
    fails: true
    refuses: [reboot_unsafe]
    says: ["the API server of another node is not ready (https://{{ addresses[1] }}:6443/readyz"]
    proves: all test -e /run/old

  - name: The nodes reboot one by one, and each is cordoned until its API server is ready again
    prepare: |
      kubectl='kubectl --kubeconfig /etc/kubernetes/admin.conf'
      echo "[raw: 'test \$($kubectl get nodes | grep -c Disabled) = 0 && $kubectl cordon \$(hostname)']" >{{ bed_dir }}/cordon.yml
      echo "[raw: 'test ! -e /run/old && $kubectl uncordon \$(hostname) | grep -v already']" >{{ bed_dir }}/uncordon.yml
    playbook: etcd-maintain.yml
    args: [-t, etcd_reboot, -e, "etcd_maintain_tasks={{ bed_dir }}/cordon.yml", -e, "etcd_maintain_tasks_after={{ bed_dir }}/uncordon.yml"]
    proves: |
      {{ tools }}
      all test ! -e /run/old
      never_prints Disabled kubectl etcd-1 get nodes
    foreign: true

  - name: The status knows static pods, and the diagnosis has their logs
    playbook: etcd-status.yml
    args: [-t, "all,etcd_diagnose,etcd_usage", -e, etcd_status_strict=true]
    says: [are static pods, clusterroles, kube-system]
    omits: [takeover, does not serve]
    leaves: []
    proves: tar -xzOf {{ bed_dir }}/files/diagnoses/*.tar.gz --wildcards '*/log.txt' | grep -c 'ready to serve client requests'
    unaudited: it changes nothing

  - name: A restore refuses a copy of a manifest, a directory that the pod does not use, and another key, all at once
    prepare: |
      {{ tools }}
      save
      spoil
      record healthy
      on etcd-1 cp /etc/kubernetes/manifests/kube-scheduler.yaml /etc/kubernetes/manifests/scheduler.bak
      on etcd-3 sed -i.saved "s,secret: \"[^\"]*,secret: \"$(head -c 32 /dev/urandom | base64)," {{ encryption }}
      on etcd-3 mv /etc/kubernetes/pki/sa.pub /root
      openssl genrsa 2048 | openssl rsa -pubout | on etcd-3 tee /etc/kubernetes/pki/sa.pub
      record mistakes
    inventory: "etcd: {hosts: {{ '{' ~ addresses[1] }}: {etcd_data: /var/lib/restored}}}"
    playbook: etcd-restore.yml
    args: "{{ restoring[:2] }}"
    fails: true
    refuses: [encryption_key_missing, manifest_differs, manifest_unusable, restore_in_use]
    leaves: []
    says:
      - scheduler.bak on {{ addresses[0] }} define the same pod
      - has its data in /var/lib/etcd, not /var/lib/restored
      - secretbox:key1, which has another secret on {{ addresses[2] }}
      - the key for service accounts on {{ addresses[2] }} is not that of the backup
      - is in use by Kubernetes
      - etcd_kubernetes_workers names no group
    restore: |
      on etcd-1 rm /etc/kubernetes/manifests/scheduler.bak
      on etcd-3 mv {{ encryption }}.saved {{ encryption }}
      on etcd-3 mv /root/sa.pub /etc/kubernetes/pki

  - name: Check mode stops nothing
    set: {etcd_kubernetes_workers: workers}
    playbook: etcd-restore.yml
    args: "{{ restoring + ['--check', '--diff'] }}"
    says: [stop kube-apiserver, restart kubelet]
    omits: [names no group, cannot compare]
    leaves: []
    unaudited: it changes nothing

  - name: One command restores the control plane, and a watch from before has to start again
    prepare: |
      {{ tools }}
      for node in etcd-{1,2,3,5}; do kubelet_of $node; done >{{ bed_dir }}/kubelets
      kubectl etcd-2 get --raw /api/v1/namespaces/shop/configmaps | jq -r .metadata.resourceVersion >{{ bed_dir }}/watched
      on etcd-2 systemd-run --unit watch --property StandardOutput=file:/root/watch kubectl --kubeconfig /etc/kubernetes/admin.conf \
        get --raw '/api/v1/namespaces/shop/configmaps?watch=1'
      await on etcd-2 grep spoiled /root/watch
    playbook: etcd-restore.yml
    args: "{{ restoring }}"
    says: [3 members with equal hashes, the API server is ready on, the previous data is kept]
    foreign: true
    proves: |
      {{ tools }}
      is_back_at saved
      on etcd-2 sh -c '! systemctl is-active watch'
      for node in "${nodes[@]}"; do
        kubectl $node get --raw "/api/v1/namespaces/shop/configmaps?watch=1&timeoutSeconds=20&resourceVersion=$(<{{ bed_dir }}/watched)" |
          jq --slurp --exit-status 'map(.object.code) == [410]'
      done
      for node in etcd-{1,2,3,5}; do kubelet_of $node | grep -vFf {{ bed_dir }}/kubelets; done
      all sh -c '! ls -d /etc/systemd/system/etcd.service* && ! id etcd'

  - name: A rollback brings the later objects back, and names a worker that is down
    prepare: "{{ testbed }} power-cut {{ bed }} etcd-5; rm -f {{ bed_dir }}/connections/*"
    playbook: etcd-restore.yml
    args: [-t, etcd_rollback, -e, etcd_force=in_use]
    says: [has its previous data back, "the kubelet of {{ addresses[0][:-1] }}5 was not restarted"]
    foreign: true
    proves: "{{ tools }}; is_back_at spoiled"

  - name: A deleted namespace comes back while the cluster serves
    prepare: "{{ tools }}; kubectl etcd-1 delete namespace shop --timeout 180s"
    playbook: etcd-restore.yml
    args: "{{ restoring[:2] + ['-t', 'etcd_keys', '-e', 'etcd_restore_namespace=shop'] }}"
    foreign: true
    proves: "{{ tools }}; has saved"

  - name: Static pods get a recording
    set: {etcd_recording: true}
    playbook: etcd-backup.yml
    foreign: true

  - name: A namespace that no snapshot has is deleted and compacted away; the command in the history puts it back
    prepare: |
      {{ tools }}
      kubectl etcd-1 create namespace late
      kubectl etcd-1 -n late create configmap settings --from-literal value=late
      kubectl etcd-1 -n late create secret generic token --from-literal value=secret
      kubectl etcd-1 {{ late }} >{{ bed_dir }}/late
      kubectl etcd-1 delete namespace late --timeout 180s
      etcdctl etcd-1 compact --physical "$(etcdctl etcd-1 get / -w json | jq .header.revision)"
    playbook: etcd-restore.yml
    args: [-t, etcd_history]
    recap: 0
    says: [namespace late]
    foreign: true
    proves: |
      {{ tools }}
      servers=$(all pgrep -x 'etcd|kube-apiserver')
      undo=$(SETTINGS=ANSIBLE_CALLBACK_RESULT_FORMAT=json play etcd-restore.yml -t etcd_history 2>&1 |
        grep -o '[.]/etcd-restore.yml [^"]*etcd_restore_namespace=late [^"]*')
      play $undo 2>&1 | tee /dev/stderr | grep -c 'is rebuilt from timeline'
      for node in "${nodes[@]}"; do kubectl $node {{ late }} | diff - {{ bed_dir }}/late; done
      [[ $(all pgrep -x 'etcd|kube-apiserver') == "$servers" ]]

  - name: Prometheus and VictoriaMetrics watch the pods
    prepare: |
      echo "infra: {hosts: {$(<{{ bed_dir }}/etcd-4/address): }}" >>{{ bed_dir }}/inventory.yml
      {{ watch }} exporters
      {{ watch }} servers
      for file in ca.crt healthcheck-client.{crt,key}; do
        on etcd-1 cat /etc/kubernetes/pki/etcd/$file | on etcd-4 install -D -m 644 /dev/stdin /etc/etcd-client/$file
      done
    set:
      etcd_monitor_interval: 3
      etcd_monitor_ca_file: /etc/etcd-client/ca.crt
      etcd_monitor_cert_file: /etc/etcd-client/healthcheck-client.crt
      etcd_monitor_key_file: /etc/etcd-client/healthcheck-client.key
    playbook: etcd-monitor.yml
    foreign: true
    proves: |
      await {{ watch }} up 6
      {{ watch }} silent
      all grep -x 'etcd_status_serving.* 1' /var/lib/prometheus/node-exporter/etcd_status.prom
      on etcd-4 systemctl stop prometheus victoria-metrics vmalert

  - name: Members that were restored by hand into three clusters at localhost are described as one
    prepare: |
      {{ tools }}
      for node in "${nodes[@]}"; do stop_member $node; done
      for node in "${nodes[@]}"; do
        on $node sh -ec 'cat >/root/saved.db; rm -r /var/lib/etcd
          /var/cache/etcd-pod/etcdutl snapshot restore /root/saved.db --data-dir /var/lib/etcd; systemctl start kubelet' <{{ bed_dir }}/saved.db
      done
      for node in "${nodes[@]}"; do await etcdctl $node put /apart $node; done
      record apart
    playbook: etcd-adopt.yml
    args: [-l, etcd, -e, "etcd_adopt_inventory={{ bed_dir }}/again.yml"]
    proves: diff <(grep -v '^#' {{ bed_dir }}/adopted.yml) <(grep -v '^#' {{ bed_dir }}/again.yml)
    unaudited: the cluster is split

  - name: An image without etcdutl is refused before anything stops
    prepare: all rm /var/cache/etcd-pod/etcdutl
    set: {etcd_kubernetes_workers: []}
    playbook: etcd-restore.yml
    args: "{{ restoring }}"
    fails: true
    leaves: []
    says: [the image of etcd has no etcdutl, -e etcd_archive=FILE]

  - name: With an archive, the restore makes one cluster of them
    prepare: "{{ root }}/testbed/etcd/archives {{ bed_dir }}/releases"
    set: {etcd_archive: "{{ bed_dir }}/releases/etcd-v{version}-linux.tar.gz"}
    playbook: etcd-restore.yml
    args: "{{ restoring }}"
    foreign: true
    proves: "{{ tools }}; is_back_at saved"
