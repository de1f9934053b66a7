-   labels:
        cls: etcd
        ins: etcd-3
        ip: 10.10.10.13
    targets:
    - 10.10.10.13:2379
