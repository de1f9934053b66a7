---
# For etcd_maintain_tasks. It needs no Python, counts its runs, and fails on a host that leads or lacks the turn.
- name: Patch the host
  ansible.builtin.raw: |
    set -e
    . /etc/profile.d/etcdctl.sh
    export ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 ETCDCTL_DIAL_TIMEOUT=15s ETCDCTL_COMMAND_TIMEOUT=20s
    etcdctl get /quorum.etcd/turn | grep -F '"member":"{{ inventory_hostname }}"'
    etcdctl endpoint status | grep ' false, false, '
    echo patched >>/var/log/patches
    [ ! -e /root/patch ] || sh -e /root/patch
  changed_when: true
