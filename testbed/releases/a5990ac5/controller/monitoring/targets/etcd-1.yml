-   labels:
        cls: etcd
        ins: etcd-1
        ip: 10.10.10.11
    targets:
    - 10.10.10.11:2379
