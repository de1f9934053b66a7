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

was_replaced() { on "$1" sh -c 'ls -d /data/etcd.*/member'; }
