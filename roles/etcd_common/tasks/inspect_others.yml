---
# A joining host has no certificate yet, and a host to remove may be down.
- name: Query the cluster from members not in this run
  quorum.etcd.etcd_info:
    binary: "{{ _etcd_parsed_binary }}"
    endpoints: "{{ _etcd_inventory.hosts[item].endpoints }}"
    client_cert: "{{ _etcd_inventory.hosts[item].client.cert }}"
    client_key: "{{ _etcd_inventory.hosts[item].client.key }}"
    login_password: "{{ hostvars[item].etcd_root_password | default(_etcd_parsed_root_password, true) }}"
    timeout: "{{ _etcd_parsed_timeout }}"
    data_dir: "{{ _etcd_inventory.hosts[item].data_dir }}"
    wal_dir: "{{ _etcd_inventory.hosts[item].wal_dir }}"
  # A loop on one host, because with run_once an unreachable host would end the run for all.
  loop: "{{ _etcd_ask if inventory_hostname == ansible_play_batch[0] else [] }}"
  delegate_to: "{{ item }}"
  # One member that answers is enough. Some may be down, or unable to start anything, for example because of a broken disk.
  ignore_unreachable: true
  ignore_errors: true
  register: _etcd_asked  # noqa: var-naming[no-role-prefix]
