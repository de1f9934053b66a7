# Managed by quorum.etcd: the next run overwrites changes.
alias e="etcdctl"
alias em="etcdctl member"
export ETCDCTL_ENDPOINTS={endpoints}
export ETCDCTL_CACERT=/etc/etcd/ca.crt
export ETCDCTL_CERT=/etc/etcd/server.crt
export ETCDCTL_KEY=/etc/etcd/server.key
if [ -r /etc/etcd/etcd.pass ]; then
    export ETCDCTL_USER="root:$(cat /etc/etcd/etcd.pass)"
fi
