# shellcheck shell=bash disable=SC2016  # hosts expand the quoted variables
# The functions of the scenario autopilot, besides those of the prelude.

# Starts a webhook on port 8080 of etcd-1, which appends each request to /srv/received.
start_receiver() {
  on etcd-1 sh -c 'cat >/srv/receive; chmod +x /srv/receive; touch /srv/received' <<'SCRIPT'
#!/bin/bash
read -r request
while read -r name value && [[ $name != $'\r' ]]; do [[ $name != content-length: ]] || length=${value%$'\r'}; done
echo "$request $(head -c "${length:-0}")" >>/srv/received
printf 'HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n'
SCRIPT
  on etcd-1 systemd-run --quiet --unit receiver systemd-socket-activate --listen 8080 --accept --inetd /srv/receive
}

# How many requests have this text.
received() { on etcd-1 grep --count -- "$1" /srv/received || (($? == 1)); }

# One run on each member.
minute() { all systemctl start etcd-autopilot; }

# Lets the last run of Ansible be long ago.
idle() { all touch --date='1 hour ago' /var/lib/etcd-autopilot/tasks.lock; }

damage() {
  on "$1" sh -ec 'systemctl stop etcd; dd if=/dev/zero of=/data/etcd/member/snap/db bs=8192 count=1 conv=notrunc; systemctl start --no-block etcd'
}

# Changes a value in the database of a member, and waits until the periodic check of etcd raises CORRUPT.
corrupt() {
  etcdctl etcd-1 put /odd AAAAneedleAAAA
  own "$1" get /odd
  on "$1" sh -ec 'systemctl stop etcd; db=/data/etcd/member/snap/db
    for at in $(grep -abo AAAAneedleAAAA $db | cut -d: -f1); do printf B | dd of=$db bs=1 seek=$at conv=notrunc; done
    systemctl start etcd'
  lead etcd-1 etcd-2 etcd-3
  await has_alarm
}
has_alarm() { [[ $(etcdctl etcd-1 alarm list) == *CORRUPT* ]]; }

# shellcheck disable=SC2034  # for the cases
recorder_status=/var/lib/etcd-backup/recorder.json
announced_recorders() { etcdctl etcd-1 get --prefix --keys-only /quorum.etcd/autopilot/recorder/; }

was_replaced() { on "$1" sh -c 'ls -d /data/etcd.*/member'; }

# Leaves 5 MB unused in each database.
fragment() {
  on etcd-1 bash -lec 'for _ in $(seq 10); do head -c 500000 /dev/zero | etcdctl put large; done; etcdctl del large
    etcdctl compact --physical "$(etcdctl put small value --write-out=fields | sed -n "s/^\"Revision\" : //p")"
    for _ in 1 2 3; do sleep 0.2; etcdctl put small value; done'
}

# The jobs for metrics and defragmentation with the settings of an earlier release. Its command for metrics still works.
install_earlier_jobs() {
  local host job network
  network=10.10.$(<"$BED_DIR/subnet")
  for host in etcd-1 etcd-2 etcd-3; do
    for job in defrag metrics; do
      sed "s/10\.10\.[0-9]*/$network/; s/etcd-3/$host/" "$CHECKOUT/testbed/releases/13e571b3/files/etc/etcd/$job.json" |
        on $host sh -ec 'cat >/etc/etcd/$0.json; cd /etc/systemd/system; mark="# Managed by quorum.etcd: the next run overwrites changes."
          printf "%s\n[Service]\nType=oneshot\nExecStart=/usr/local/bin/quorum-etcd etcd-$0 --config /etc/etcd/$0.json\n" "$mark" >etcd-$0.service
          printf "%s\n[Timer]\nOnCalendar=2199-01-01\n[Install]\nWantedBy=timers.target\n" "$mark" >etcd-$0.timer
          systemctl enable --quiet --now etcd-$0.timer' $job
    done
    on $host sh -ec 'mkdir -p /var/lib/metrics; systemctl start etcd-metrics; test -s /var/lib/metrics/etcd_status.prom'
  done
}
