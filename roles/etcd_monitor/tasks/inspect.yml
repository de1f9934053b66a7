---
- name: Refuse a cluster that has not been created
  ansible.builtin.fail:
    msg: >-
      there is no CA in {{ _etcd_inventory.missing_authorities | join(', ') }}: create the cluster with the playbook quorum.etcd.etcd first,
      or set etcd_pki_dir to the directory of its CA. Nothing was changed on any host.
  when: _etcd_inventory.monitoring.clusters.values() | selectattr('tls') | rejectattr('files') | map(attribute='certificate') | select
    | selectattr('ca_dir', 'in', _etcd_inventory.missing_authorities) | list | length > 0
  run_once: true

- name: Inspect the servers
  quorum.etcd.etcd_monitor:
  check_mode: true
  diff: false
  changed_when: false
  loop: "{{ _etcd_monitor_hosts }}"
  delegate_to: "{{ item }}"
  become: "{{ not _etcd_monitor_dir }}"
  register: _etcd_monitor_seen

- name: Name what is missing
  ansible.builtin.fail:
    msg: >-
      no server on {{ _etcd_monitor_hosts | join(', ') }} scrapes targets:
      {{ _etcd_monitor_seen.results | map(attribute='missing') | flatten | unique | join('; ')
      or 'install Prometheus or VictoriaMetrics, and start it as a service of systemd (on Debian: apt install prometheus)' }};
      for one elsewhere or in a container, -e etcd_monitor_dir=DIRECTORY writes its files on the controller. Nothing was changed on any host.
  when: _etcd_monitor_hosts | length > 0 and not _etcd_monitor_seen.results | selectattr('scrapes') | list

- name: Refuse servers with which no alert could fire
  ansible.builtin.fail:
    msg: >-
      no server on {{ _etcd_monitor_hosts | join(', ') }} evaluates rules, so no alert could fire:
      {{ _etcd_monitor_seen.results | map(attribute='missing') | flatten | unique | join('; ')
      or "start vmalert with -rule='/etc/etcd-monitor/rules/*.yml', or add its host to the group infra" }};
      for one elsewhere, -e etcd_monitor_dir=DIRECTORY writes the files on the controller. Nothing was changed on any host.
  when: _etcd_monitor_hosts | length > 0 and not _etcd_monitor_seen.results | selectattr('evaluates') | list
