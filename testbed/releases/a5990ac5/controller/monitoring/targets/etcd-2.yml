-   labels:
        cls: etcd
        ins: etcd-2
        ip: 10.10.10.12
    targets:
    - 10.10.10.12:2379
