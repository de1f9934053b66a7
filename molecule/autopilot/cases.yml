---
helpers: ". {{ root }}/molecule/autopilot/helpers.sh"
receiver: "http://{{ addresses[0] }}:8080"
checks: "{{ 'experimental-corrupt-check-time' if etcd in ['package', '3.5'] else 'corrupt-check-time' }}"

steps:
  - name: A receiver that cannot be called is refused, and its URL is not shown
    set: {etcd_notify: [{url: hooks.example.invalid/Token.Secret, format: slack}]}
    args: [-vvv]
    fails: true
    refuses: [invalid_receiver]
    leaves: []
    says: [receiver 1 has a URL that does not begin with https]
    omits: [Token.Secret]

  - name: A new cluster gets its receivers
    prepare: "{{ helpers }}; start_receiver; setting etcd_config_extra '{bcrypt-cost: 4, {{ checks }}: 2s}'"
    set:
      etcd_notify: [{url: "{{ receiver }}/Token.Secret", format: json}]
      etcd_heartbeat_url: "{{ receiver }}/Beat.Secret"
    args: [--diff, -vvv]
    omits: [Token.Secret, Beat.Secret]
    proves: |
      [[ $(all sh -c 'grep -rl Token.Secret /etc | xargs stat -c "%n %a"' | uniq) == '/etc/etcd/autopilot-receivers.json 600' ]]

  - name: An idle cluster calls the heartbeat, and keeps its revision
    prepare: "{{ helpers }}; minute; idle"
    playbook: etcd-status.yml
    args: [-e, etcd_status_strict=true]
    proves: |
      {{ helpers }}
      no_files all /var/lib/etcd-autopilot -name tasks.lock -mmin -30
      before=$({{ shared }}/state {{ bed }})
      minute; idle; minute
      [[ $({{ shared }}/state {{ bed }}) == "$before" ]]
      (($(received 'GET /Beat.Secret') >= 6 && $(received POST) == 0))

  - name: A tag sends a test message from each member
    playbook: etcd-monitor.yml
    args: [-t, etcd_notify_test]
    leaves: []
    proves: |
      {{ helpers }}
      (($(received '"event":"test"') == 3))

  - name: A variable that the inventory no longer has keeps its value, and observing repairs nothing
    prepare: rm -f {{ bed_dir }}/group_vars/etcd/etcd_notify.yml
    set: {etcd_autopilot: observe}
    predicted: true
    leaves: [autopilot.json]
    proves: |
      {{ helpers }}
      damage etcd-2; idle; minute; minute
      no_files 'on etcd-2' /data -name 'etcd.*'
      (($(received '"event":"firing"') == 1))
    unaudited: a member is down

  - name: A damaged member is replaced, but not beside a run
    set: {etcd_autopilot: true}
    args: [-t, etcd_jobs]
    proves: |
      {{ helpers }}
      minute
      no_files 'on etcd-2' /data -name 'etcd.*'
      idle; minute; minute
      was_replaced etcd-2
      (($(received '"event":"repaired"') == 1 && $(received '"event":"resolved"') == 1))

  - name: The status shows that, and a second damage is left to a person
    prepare: "{{ helpers }}; damage etcd-2; idle; minute"
    playbook: etcd-status.yml
    says:
      - "the autopilot of {{ addresses[1] }} replaced its member"
      - because it did not start with its damaged data
      - it has done that within the last day
    unaudited: a member is down

  - name: The command that it names works
    playbook: etcd-recover.yml
    args: [--skip-tags, etcd_pause]

  - name: A member whose data differs is replaced, CORRUPT ends, and a run finds nothing to change
    prepare: "{{ helpers }}; corrupt etcd-3; idle; minute; was_replaced etcd-3"
    recap: 0
    proves: prints_nothing etcdctl etcd-1 alarm list

  - name: A schedule defragments a member that needs it
    set: {etcd_defrag_schedule: '*:*:*', etcd_defrag_megabytes: 1}
    playbook: etcd-maintain.yml
    args: [-t, etcd_maintain_conf]
    leaves: [autopilot.json]
    proves: |
      {{ helpers }}
      fragment
      defragments() { idle; minute; on etcd-2 journalctl --unit etcd-autopilot | grep 'defragmented etcd-2 on schedule'; }
      await defragments

  - name: A recorder that is behind is announced until it has caught up
    set: {etcd_recording: true}
    args: [-t, etcd_jobs]
    proves: |
      {{ helpers }}
      await on etcd-2 grep '"is_recording": *true' "$recorder_status"
      on etcd-2 sh -c 'systemctl stop etcd-recorder; sed -i -E "s/(\"updated_at\": *\")..../\12001/" $0' "$recorder_status"
      etcdctl etcd-1 put unrecorded value
      minute
      [[ $(announced_recorders) == /quorum.etcd/autopilot/recorder/etcd-2/* ]]
      on etcd-2 systemctl start etcd-recorder
      has_caught_up() { minute; prints_nothing announced_recorders; }
      await has_caught_up

  - name: A large database is compared after a restart, and otherwise left to the check of etcd
    args: [-t, etcd_jobs]
    proves: |
      {{ helpers }}
      fragment; idle
      all rm /var/lib/etcd-autopilot/memory.json
      minute; minute
      [[ $(all cat /var/lib/etcd-autopilot/memory.json | jq .comparison.hashes | uniq) == null ]]
      on etcd-3 systemctl restart etcd
      has_compared() { minute; on etcd-3 cat /var/lib/etcd-autopilot/memory.json | jq --exit-status .comparison.hashes; }
      await has_compared

  - name: The autopilot is removed with its secrets
    set: {etcd_autopilot: false, etcd_defrag_schedule: false}
    predicted: true
    omits: [Token.Secret]
    proves: no_files all '/etc /var/lib/etcd-autopilot' -path '*autopilot*' -type f

  - name: It takes the place of the timers of earlier releases, with their settings
    prepare: "{{ helpers }}; rm -f {{ bed_dir }}/group_vars/etcd/etcd_{autopilot,defrag_*}.yml; install_earlier_jobs"
    predicted: true
    proves: |
      no_files all '/etc /var/lib/etcd-status' -name '*defrag*' -o -name 'etcd-metrics*' -o -name metrics.json
      [[ $(on etcd-3 cat /etc/etcd/autopilot.json | jq -c '[.defrag_schedule, .exports, .metrics_dir]') == '["2199-01-01",true,"/var/lib/metrics"]' ]]
      all sh -c 'rm /var/lib/metrics/etcd_status.prom; systemctl start etcd-autopilot; grep "^etcd_status_serving.* 1" /var/lib/metrics/etcd_status.prom'
