---
- name: The API server of Kubernetes uses the cluster
  hosts: localhost
  gather_facts: false
  vars:
    consumer:
      name: kubernetes
      hosts: etcd
      preset: kube_apiserver
      user: {readwrite: [/registry/]}
      certificate: {directory: /etc/kubernetes/etcd, cn: name}
      endpoints: {format: kube_apiserver, path: /etc/systemd/system/kube-apiserver.service.d/etcd.conf}
      check: https://127.0.0.1:6443/readyz
    request: "curl --silent --show-error --fail --insecure --noproxy '*' --header 'Authorization: Bearer audit'"
    maps: https://{{ addresses[0] }}:6443/api/v1/namespaces/default/configmaps
    module: "{{ shared }}/play {{ bed }} ansible {{ addresses[0] }} --become -m quorum.etcd.etcd_kubernetes -a"
    cases:
      - name: A static pod is refused
        set:
          etcd_config_extra: {bcrypt-cost: 4, client-transport-security: {client-cert-auth: true}}
          etcd_consumers: ["{{ consumer }}"]
        prepare: on etcd-1 install -D /dev/null /etc/kubernetes/manifests/kube-apiserver.yaml
        args: []
        fails: true
        refuses: [io]
        says: [kube-apiserver is a static pod]
        restore: on etcd-1 rm /etc/kubernetes/manifests/kube-apiserver.yaml

      - name: It starts with its files, and compacts
        prepare: |
          on etcd-1 sh -c 'cat >/usr/local/bin/kube-apiserver; chmod +x /usr/local/bin/kube-apiserver' <"$("{{ root }}/testbed/kubernetes")/kube-apiserver"
          openssl genrsa 2048 | on etcd-1 sh -c 'cat >/etc/kubernetes/accounts.key'
          on etcd-1 sh -c 'echo audit,audit,1,system:masters >/etc/kubernetes/tokens.csv'
          on etcd-1 sh -c 'cat >/etc/systemd/system/kube-apiserver.service' <<'UNIT'
          [Service]
          ExecStart=/usr/local/bin/kube-apiserver $ETCD_ARGS --etcd-compaction-interval=5s --advertise-address={{ addresses[0] }} \
            --service-account-issuer=https://kubernetes.default.svc --service-account-key-file=/etc/kubernetes/accounts.key \
            --service-account-signing-key-file=/etc/kubernetes/accounts.key --service-cluster-ip-range=10.96.0.0/24 \
            --authorization-mode=RBAC --token-auth-file=/etc/kubernetes/tokens.csv
          UNIT
        playbook: etcd-consumers.yml
        args: []
        restore: |
          on etcd-1 sh -c 'systemctl daemon-reload; systemctl start kube-apiserver'
          compacted() { [[ $(etcdctl etcd-1 get --rev 2 key 2>&1 || :) == *'has been compacted'* ]]; }
          patience=180 pause=2 await compacted

      - name: It restarts with a new certificate, and its check is requested
        playbook: etcd-consumers.yml
        prepare: on etcd-1 rm /etc/kubernetes/etcd/client.crt
        args: [-v]
        says: [restart kube-apiserver]

      - name: A restore stops it first, and ends when it is ready
        playbook: etcd-restore.yml
        prepare: |
          own etcd-1 snapshot save /root/saved.db
          {{ request }} --header 'Content-Type: application/json' --data '{"metadata": {"name": "later"}}' {{ maps }}
        args: [-v, -e, "etcd_snapshot={{ addresses[0] }}:/root/saved.db", -e, etcd_force=in_use]
        says: [stop kube-apiserver.service, start kube-apiserver.service, the API server is ready on]
        proves: |
          {{ request }} '{{ maps }}?resourceVersion=0' | jq --exit-status 'all(.items[]; .metadata.name != "later")'
          [[ $(on etcd-1 ls /etc/systemd/system/kube-apiserver.service.d) == etcd.conf ]]

      - name: A restore without its host says how it starts again
        playbook: etcd-restore.yml
        prepare: "{{ module }} state=stopped"
        inventory: "api: {hosts: {away: {ansible_host: {{ addresses[0] }}, ansible_port: 1}}}"
        set:
          etcd_consumers: [{name: kubernetes, hosts: api, preset: kube_apiserver}]
        args: [-e, "etcd_snapshot={{ addresses[0] }}:/root/saved.db", -e, "etcd_force=in_use,unreachable"]
        says: [cannot compare the keys on away, away was skipped, state=started unit=kube-apiserver]
        omits: [knows no API server]
        proves: |
          on etcd-1 sh -c 'systemctl start kube-apiserver; ! systemctl is-active kube-apiserver'
          {{ module }} 'state=started unit=kube-apiserver'
          await {{ request }} {{ maps }}
        unaudited: the host of the application cannot be reached
  tasks:
    - name: Run
      ansible.builtin.include_tasks: ../shared/step.yml
      loop: "{{ cases }}"
      loop_control:
        loop_var: step
        label: "{{ step.name }}"
