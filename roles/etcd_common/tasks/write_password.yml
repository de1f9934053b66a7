---
# Timers and etcdctl log in with it. A loop on one host, because with run_once an unreachable host would end the run for all.
- name: Write the new root password to the members
  quorum.etcd.etcd_conf:
    root_password: "{{ _etcd_authentication.root_password }}"
    files: "{{ _etcd_inventory.password_files }}"
  loop: "{{ _etcd_password_hosts | default(_etcd_peers.hosts) }}"
  delegate_to: "{{ item }}"
  register: _etcd_password_written  # noqa: var-naming[no-role-prefix]
