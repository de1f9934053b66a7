# shellcheck shell=bash disable=SC2016,SC2154  # hosts expand the quoted variables; `record` sets the others
# The situations that `record` brings its hosts through. Each one begins where the previous one has ended.

patient=(--dial-timeout 15s --command-timeout 20s)
drop_ins=/etc/systemd/system/etcd.service.d
second='{"all": {"etcd_cluster": "second", "etcd_port": 3379, "etcd_peer_port": 3380, "etcd_data": "/data/second"}}'

plain_etcdctl() { on "$1" etcdctl "${patient[@]}" "${@:2}"; }
etcdctl() { on "$1" bash -lc 'ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 exec etcdctl "$@"' etcdctl "${patient[@]}" "${@:2}"; }

# etcd writes its database a moment after it has answered.
stored() { await on "$1" grep --quiet "$2" "${3:-/data/etcd}/member/snap/db"; }

drop_in() {
    printf '%s\n' '[Service]' "${@:2}" | on "$1" sh -c "mkdir -p $drop_ins; cat >$drop_ins/own.conf; systemctl daemon-reload"
}

no_drop_in() { on "$1" sh -c "rm -r $drop_ins; systemctl daemon-reload"; }

self_signed() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 7300 "$@"; }

has_no_leader() {
    [[ $(on "$1" etcdctl --endpoints https://127.0.0.1:2379 --cacert /etc/etcd/ca.crt --cert /etc/etcd/server.crt \
        --key /etc/etcd/server.key endpoint status) == *'no leader'* ]]
}

# A removal that has timed out may still take effect.
is_removed() {
    local said
    said=$(etcdctl 1 member remove "$1" 2>&1) || [[ $said == *'member not found'* ]]
}

new_hosts() {
    record fresh host cluster recover
    login='admin' record without_root host cluster

    on 1 sh -c 'printf "#!/bin/sh\necho etcd Version: 3.3.27\n" >/opt/other; chmod +x /opt/other'
    on 2 sh -c 'printf "#!/bin/sh\necho etcd Version: 3.99.1\n" >/opt/other; chmod +x /opt/other'
    variables='{"all": {"etcd_binary": "/opt/other"}}' record other_versions host cluster

    on 1 systemd-run --quiet --unit squatter --socket-property ListenStream=192.0.2.11:2379 sleep infinity
    record port_in_use host cluster
    on 1 systemctl stop squatter.socket squatter.service

    on 2 sh -c 'mkdir -p /data/etcd/member/wal; echo no log >/data/etcd/member/wal/0.wal; chown -R etcd:etcd /data/etcd'
    record unreadable_data host cluster usage
    on 2 rm -r /data
}

foreign_instances() {
    on 2 systemctl start etcd
    record foreign_without_keys host cluster

    drop_in 1 User=root
    plain_etcdctl 2 put /app/key value
    stored 2 /app/key /var/lib/etcd/default
    on 3 systemd-run --quiet --unit hand --service-type notify --uid etcd etcd --name hand --data-dir /var/lib/etcd/hand \
        --listen-client-urls http://127.0.0.1:4001 --advertise-client-urls http://127.0.0.1:4001 \
        --listen-peer-urls http://127.0.0.1:4002 --initial-advertise-peer-urls http://127.0.0.1:4002 \
        --initial-cluster hand=http://127.0.0.1:4002
    on 3 sh -c 'mkdir /wal; mount -t tmpfs tmpfs /wal'
    variables='{"192.0.2.13": {"etcd_config_extra": {"wal-dir": "/wal"}}}' record foreign host cluster recover
    no_drop_in 1
    on 2 systemctl stop etcd
    on 3 sh -c 'systemctl stop hand; umount /wal; mv /var/lib/etcd/hand /var/tmp/other'
    record foreign_stopped host cluster recover
    on 2 rm -r /var/lib/etcd/default
}

# The stopped members of http_cluster, with the inventory that etcd_adopt would have written.
broken_before_takeover() {
    local n variables='{"all": {"etcd_tls": false, "etcd_authentication": false},
        "192.0.2.11": {"etcd_name": "infra1"}, "192.0.2.12": {"etcd_name": "infra2"}, "192.0.2.13": {"etcd_name": "infra3"}}'
    drop_in 1 Environment=ETCD_QUOTA_BACKEND_BYTES=1
    on_all systemctl start --no-block etcd
    on_all systemctl start etcd
    await is_full
    record theirs_full recover compare@1
    await plain_etcdctl 1 --endpoints http://192.0.2.11:2379 alarm disarm
    no_drop_in 1

    # A leader that stops adds an entry to the logs of the others. So the first member leads, and all logs stay equal.
    await hand_over
    for n in 2 3; do await plain_etcdctl $n --endpoints http://192.0.2.1$n:2379 get /app/key; done
    for n in 2 3; do on $n systemctl stop etcd; done
    await is_alone
    for n in 2 3; do on $n mv /data/etcd /data/lost; done
    record theirs_without_quorum recover
    on 1 systemctl stop etcd
    for n in 2 3; do on $n mv /data/lost /data/etcd; done

    on_all sh -c 'dd if=/dev/zero of=/data/etcd/member/snap/db bs=4096 count=2 conv=notrunc status=none; ! systemctl start etcd'
    record theirs_damaged cluster recover start
    on_all sh -c 'systemctl reset-failed etcd; rm -r /data/etcd/member; sed -i s/http:/https:/g /etc/systemd/system/etcd.service'

    # A new cluster with TLS, whose certificates expire while it runs.
    self_signed -keyout "$work/theirs.key" -out "$work/theirs.crt" -subj /CN=theirs \
        -addext subjectAltName=IP:192.0.2.11,IP:192.0.2.12,IP:192.0.2.13
    for n in 1 2 3; do
        on $n install -o etcd -m 600 /dev/stdin /data/own.key <"$work/theirs.key"
        on $n sh -c 'tee /data/ca.crt >/data/own.crt' <"$work/theirs.crt"
        drop_in $n Environment=ETCD_{,PEER_}{CERT_FILE=/data/own.crt,KEY_FILE=/data/own.key,TRUSTED_CA_FILE=/data/ca.crt}
    done
    on_all systemctl start --no-block etcd
    on_all systemctl start etcd
    for n in 1 2 3; do stored $n 'clusterVersion3[.]5'; done
    on_all openssl x509 -in /data/ca.crt -key /data/own.key -not_before 20200101000000Z -not_after 20210101000000Z -out /data/own.crt
    variables=$(jq '.all += {etcd_tls: true, etcd_cert_method: "files", etcd_cert_remote_src: true, etcd_cert_file: "/data/own.crt",
        etcd_key_file: "/data/own.key", etcd_ca_file: "/data/ca.crt"}' <<<"$variables") record theirs_expired cluster recover
    on_all systemctl stop etcd
    for n in 1 2 3; do no_drop_in $n; done
}

is_full() { [[ $(plain_etcdctl 1 --endpoints http://192.0.2.11:2379 put /app/more value 2>&1) == *'space exceeded'* ]]; }
hand_over() {
    local id
    id=$(plain_etcdctl 1 --endpoints http://192.0.2.11:2379 member list | awk -F ', ' '$3 == "infra1" { print $1 }')
    plain_etcdctl 1 --endpoints http://192.0.2.11:2379,http://192.0.2.12:2379,http://192.0.2.13:2379 move-leader "$id"
}
is_alone() { [[ $(plain_etcdctl 1 --endpoints http://192.0.2.11:2379 endpoint status) == *'no leader'* ]]; }

http_cluster() {
    local n
    for n in 1 2 3; do
        on $n sh -c 'install -d -o etcd -g etcd -m 700 /data/etcd; cat >/etc/systemd/system/etcd.service; systemctl daemon-reload' <<UNIT
[Service]
Type=notify
User=etcd
Environment=ETCD_NAME=infra$n ETCD_DATA_DIR=/data/etcd ETCD_ELECTION_TIMEOUT=5000
Environment=ETCD_LISTEN_CLIENT_URLS=http://192.0.2.1$n:2379 ETCD_ADVERTISE_CLIENT_URLS=http://192.0.2.1$n:2379
Environment=ETCD_LISTEN_PEER_URLS=http://192.0.2.1$n:2380 ETCD_INITIAL_ADVERTISE_PEER_URLS=http://192.0.2.1$n:2380
Environment=ETCD_INITIAL_CLUSTER=infra1=http://192.0.2.11:2380,infra2=http://192.0.2.12:2380,infra3=http://192.0.2.13:2380
ExecStart=/usr/bin/etcd
UNIT
    done
    on_all systemctl start --no-block etcd
    on_all systemctl start etcd
    await plain_etcdctl 1 --endpoints http://192.0.2.11:2379 put /app/key value
    for n in 1 2 3; do stored $n /app/key; done
    record http host cluster
    # A leader that stops adds an entry to the logs of the others, and a follower does not. This write puts the first log behind in both cases.
    on 1 systemctl stop etcd
    await plain_etcdctl 2 --endpoints http://192.0.2.12:2379 put /app/later value
    for n in 2 3; do stored $n /app/later; done
    for n in 2 3; do on $n systemctl stop etcd; done
    record http_stopped recover
    broken_before_takeover
    on_all sh -c 'rm -r /etc/systemd/system/etcd.service /data; systemctl daemon-reload'
}

create_cluster() {
    # An authority as companies have them: its subject repeats attributes, and it may certify only some networks.
    mkdir -p "$work/pki/ca"
    self_signed -keyout "$work/pki/ca/ca.key" -out "$work/pki/ca/ca.crt" -subj /DC=example/DC=corp/OU=one/OU=two/CN=ca \
        -addext keyUsage=critical,keyCertSign,cRLSign \
        -addext 'nameConstraints=critical,permitted;IP:192.0.2.0/255.255.255.0,permitted;IP:127.0.0.0/255.0.0.0'
    # The second host has a disk for its data.
    on 2 sh -c 'mkdir /disk /data; mount --bind /disk /data'
    jq -L "$here" --null-input --arg pki "$work/pki" --arg ssh "-F $bed_dir/ssh_config" 'include "tasks";
        inventory($pki).hosts
        | with_entries(.value += {ansible_host: "etcd-\(.value.etcd_seq)", etcd_address: .key})
        | .[].etcd_config_extra["initial-cluster-token"] = "etcd-0123abcd"
        | {etcd: {hosts: ., vars: {ansible_user: "root", ansible_ssh_common_args: $ssh, etcd_pki_dir: $pki, etcd_root_password: "Etcd.Root"}}}' >"$work/hosts.json"
    INVENTORY=$work/hosts.json "$root/molecule/shared/play" "$bed" etcd.yml >"$work/create.log" 2>&1 || die "$(<"$work/create.log")"
    # The recordings read the same cluster with other names for its hosts.
    rm "$work/pki/ca/.etcd.cluster"
}

all_members_serve() {
    local lease n
    # Members agree on the version of their cluster after the first election.
    for n in 1 2 3; do stored $n 'clusterVersion3[.]5'; done
    etcdctl 1 snapshot save /var/backups/good.db
    on 1 sh -ec 'cd /var/backups
        head --bytes -32 good.db >copy.db
        seq 10000 >text.db
        cp good.db flipped.db
        printf "\377" | dd of=flipped.db bs=1 seek=5000 conv=notrunc status=none'
    record healthy cluster host member usage recover compare@1 restore upgrade \
        verify_{good,flipped,missing,text,copy,copy_unhashed}@1
    variables='{"all": {"etcd_root_password": "Not.The.One"}}' record wrong_password host cluster auth@1
    variables=$second record second_cluster host cluster

    on 1 sh -c 'mkdir /opt/tools; mv /usr/bin/etcd?tl /opt/tools/'
    record without_tools restore predict@1
    on 1 sh -c 'mv /opt/tools/* /usr/bin/'

    lease=$(etcdctl 1 lease grant 600 | cut -d ' ' -f 2)
    etcdctl 1 put --lease "$lease" /service/pg-main/leader pg-main-1
    record in_use usage restore
    etcdctl 1 lease revoke "$lease"

    drop_in 1 MemoryMax=4G
    drop_in 2 ExecStart= ExecStart=/usr/bin/etcd
    record drop_ins host cluster
    no_drop_in 1
    no_drop_in 2

    on 3 ip address add 192.0.2.33/32 dev lo
    variables='{"192.0.2.13": {"etcd_address": "192.0.2.33"}}' record other_address host cluster
    on 3 ip address del 192.0.2.33/32 dev lo

    # etcd exits if these directories are missing.
    on 3 sh -c 'mkdir -p /empty/member/wal /empty/member/snap; chown -R etcd:etcd /empty; mount --bind /empty /data/etcd'
    record beneath_a_mount host cluster
    on 3 sh -c 'umount /data/etcd; cp --archive --link /data/etcd /data/kept; rm /data/etcd/member/*/*'
    record deleted_while_serving recover compare@1
}

third_member_down() {
    local n
    on 3 sh -c 'systemctl stop etcd; rm -r /data/etcd'
    # From here on, the data of the third member is older.
    await etcdctl 1 get /
    etcdctl 1 put /newer value
    for n in 1 2; do stored $n /newer; done
    record data_lost host cluster member recover compare@1

    on 3 mv /var/tmp/other /data/etcd
    record other_data host cluster member
    on 3 mv /etc/etcd/member.json /var/tmp/
    record other_data_without_record host cluster
    on 3 sh -c 'mv /var/tmp/member.json /etc/etcd/; rm -r /data/etcd; mv /data/kept /data/etcd'
    record member_down host cluster member

    on 3 sh -c 'echo "UUID=1 /data/etcd ext4 nofail 0 0" >/etc/fstab'
    record disk_of_fstab_missing host cluster
    on 3 sh -c 'rm /etc/fstab; touch /data/etcd/member/alone'
    record force_new_cluster_interrupted host cluster
    on 3 rm /data/etcd/member/alone

    self_signed -keyout "$work/server.key" -out "$work/server.crt" -subj /CN=other
    on 3 cp --archive /etc/etcd/server.{key,crt} /var/tmp/
    on 3 sh -c 'cat >/etc/etcd/server.key' <"$work/server.key"
    on 3 sh -c 'cat >/etc/etcd/server.crt' <"$work/server.crt"
    record rejected_certificate host cluster
    variables='{"all": {"etcd_force": "foreign_ca"}}' record rejected_certificate_forced host cluster
    on 3 mv /var/tmp/server.{key,crt} /etc/etcd/

    drop_in 3 'ExecStartPre=/bin/sleep infinity'
    on 3 systemctl start --no-block etcd
    await on 3 pgrep --exact sleep
    variables='{"192.0.2.13": {"etcd_timeout": 2}}' record still_starting start@3 recover compare@1
    on 3 sh -c 'systemctl stop etcd; systemctl reset-failed etcd'
    no_drop_in 3
}

no_quorum() {
    on 2 sh -ec 'systemctl stop etcd; cd /data/etcd/member/wal; head --bytes 200 ./*.wal >/var/tmp/head
        yes | head --bytes 200 | dd of="$(ls ./*.wal)" conv=notrunc status=none'
    drop_in 3 ExecStartPre=/bin/false Restart=no RestartForceExitStatus=
    await has_no_leader 1
    # Without a leader, each call waits for the timeout.
    DIAL_TIMEOUT=4 record no_quorum start@3 recover member restore
    on 3 systemctl reset-failed etcd
    no_drop_in 3
    on 2 sh -c 'dd if=/var/tmp/head of="$(ls /data/etcd/member/wal/*.wal)" conv=notrunc status=none'
}

all_members_down() {
    on 1 systemctl stop etcd
    record stopped host cluster usage recover restore
    variables=$second record second_cluster_stopped host cluster

    on 3 mv /data/etcd /data/kept
    record stopped_and_data_lost host cluster

    on 1 mv /data/etcd /data/kept
    # Beneath the mount point is an old copy.
    on 2 sh -c 'umount /data; cp --archive /disk/etcd /data/'
    record disk_missing host cluster recover restore
    on 2 sh -c 'mount --bind /disk /data; mv /data/etcd /data/kept'
    record all_data_lost host cluster recover restore
    on_all mv /etc/etcd/member.json /var/tmp/
    record all_data_and_records_lost host cluster
    on_all sh -c 'mv /var/tmp/member.json /etc/etcd/; mv /data/kept /data/etcd'
}

third_member_removed() {
    local n id
    on 1 systemctl start --no-block etcd
    for n in 2 1; do on $n systemctl start etcd; done
    id=$(on 3 cat /etc/etcd/member.json | jq --raw-output .member_id)
    await is_removed "$id"
    etcdctl 1 put /after-removal value
    for n in 1 2; do stored $n /after-removal; done
    record removed host cluster member

    on 3 sh -c 'systemctl disable --quiet etcd; systemctl disable --quiet --now etcd-autopilot.timer etcd-backup.timer etcd-drill.timer
        rm -r /data /etc/etcd /etc/systemd/system/etcd.service /etc/systemd/system/etcd-*; systemctl daemon-reload'
    record new_host host cluster member
}

new_hosts
foreign_instances
http_cluster
create_cluster
all_members_serve
third_member_down
no_quorum
all_members_down
third_member_removed
