# Interrupts restores, and checks the state after that.

# Replaces the host's own tool, and waits while /run/tool-slow exists.
waiting_tool: |-
  tool=$(readlink -f "$(command -v etcdutl || command -v etcdctl)") && mv "$tool" "$tool.own" && cat >"$tool" <<END && chmod 755 "$tool"
  #!/bin/sh
  case "\$*" in
    *--help) ;;
    "snapshot restore"*) touch /run/tool-waits; while [ -e /run/tool-slow ]; do sleep 0.1; done ;;
  esac
  exec $tool.own "\$@"
  END

interrupted: |
  fresh() { etcdctl etcd-1 put key6 after; etcdctl etcd-1 put key1 after; }
  tidy() { all sh -c 'rm -rf /data/etcd.*'; }
  slow() { all sh -c 'rm -f /run/tool-waits; touch /run/tool-slow'; }
  waits() { all test -e /run/tool-waits; }
  idle() { all sh -c '! grep -qsaE "etcd_snapsho[t]|snapsho[t].restore" /proc/[0-9]*/cmdline'; }
  go_on() { all rm -f /run/tool-slow; await idle; }

  # $begun has the arguments of the run. The first argument names the task to wait for.
  begin() {
    rm -f {{ bed_dir }}/cut.log
    touch {{ bed_dir }}/cut.log
    setsid {{ shared }}/play {{ bed }} etcd-restore.yml --timeout 3 "${begun[@]}" >{{ bed_dir }}/cut.log 2>&1 & playing=$!
    # The next task may begin a tenth of a second later.
    grep -qF "$1" <(tail --follow --lines=+1 --sleep-interval=0.01 --pid=$playing {{ bed_dir }}/cut.log) ||
      { cat {{ bed_dir }}/cut.log; echo "the run has ended before: $1"; return 1; }
  }
  # A run that completes was not interrupted, and proves nothing.
  ended() { if wait $playing; then echo 'it was not interrupted' >&2; return 1; fi; }
  sever() { kill_run $playing; ended; }
  killed() { begin "$@"; sever; }
  killed_inside() { begin 'Restore the member'; await waits; sever; }
  # The run is stopped meanwhile, so that it does not reach its next task.
  unpowered() {
    begin "$@"
    kill -STOP -- -$playing
    {{ testbed }} power-cut {{ bed }} etcd-2 || { kill_run $playing; return 1; }
    kill -CONT -- -$playing
    ended
    {{ testbed }} power-on {{ bed }} etcd-2
  }

  noted() { all grep -q "\"phase\": \"$1\"" /var/lib/etcd-restore/restore.json; }
  fenced() { all test -e /etc/systemd/system/etcd.service.d/restore.conf; }
  stays_down() {
    # A member that does start would wait forever for the others.
    if on etcd-1 timeout 30 systemctl start etcd; then return 1; fi
    [[ $(on etcd-1 systemctl show --value --property=AssertResult etcd) == no ]]
  }
  open() { all test ! -e /etc/systemd/system/etcd.service.d/restore.conf; }
  # If the previous data was moved, the restored data is in its place.
  data() {
    case $1 in
      old) on $2 sh -c 'test -d /data/etcd/member && ! ls -d /data/etcd.*' ;;
      new) on $2 sh -c 'test -d /data/etcd/member && ls -d /data/etcd.*' ;;
    esac
  }
  all_data() { local host; for host in etcd-1 etcd-2 etcd-3; do data $1 $host || return; done; }
  # Wherever it was interrupted, all running members have the same data.
  never_mixed() {
    local host ids
    on etcd-2 systemctl is-system-running --wait || true
    ids=$(for host in etcd-1 etcd-2 etcd-3; do
      ! on $host systemctl is-active --quiet etcd || on $host sh -c 'ls -d /data/etcd.* 2>/dev/null | wc -l'
    done | sort -u | wc -l)
    ((ids <= 1))
  }
  restored() { [[ $(etcdctl etcd-1 get --prefix key --print-value-only | sort | uniq -c) =~ ^\ *5\ before$ ]]; }
  returned() { [[ $(etcdctl etcd-2 get key1 --print-value-only) == after ]]; }
  nothing_sent() { all sh -c '! ls /var/lib/etcd-restore/.quorum-restore-* 2>/dev/null'; }
