---
# Derived variables, not to be set.

# The first tasks register this variable. A run that skips those tasks ends with this message.
_etcd_remove_plan: "{{ undef(hint=_etcd_not_inspected) }}"
# The values for the steps on this host.
_etcd_remove_this: "{{ _etcd_remove_plan.hosts[inventory_hostname] }}"
# The result of stopping etcd, if the run does that.
_etcd_remove_stopped: {}

_etcd_remove_files:
  - {path: /etc/etcd/etcd.pass, state: absent}
  - {path: /etc/etcd/member.json, state: absent}
  - {path: /etc/etcd/users.json, state: absent}
  - {path: /usr/local/bin/quorum-etcd, state: absent}
  # The counters of etcd-status.yml.
  - {path: /var/lib/etcd-status/perf.prom, state: absent}
  # Files of role etcd_restore; the data that it has moved is kept.
  - {path: /etc/systemd/system/etcd.service.d/restore.conf, state: absent}
  - {path: /var/lib/etcd-restore/restore.json, state: absent}
  - {path: /etc/etcd/ca.crt, state: absent}
  - {path: /etc/etcd/server.crt, state: absent}
  - {path: /etc/etcd/server.key, state: absent}
  - {path: /etc/etcd/peer-ca.crt, state: absent}
  - {path: /etc/etcd/peer.crt, state: absent}
  - {path: /etc/etcd/peer.key, state: absent}
  - {path: /etc/systemd/system/etcd.service, state: absent}
  - {path: /etc/profile.d/etcdctl.sh, state: absent}
