---
- name: Inspect the certificate of the member
  quorum.etcd.etcd_info:
    binary: "{{ _etcd_member.binary }}"
    endpoints: "{{ _etcd_member.endpoints }}"
    data_dir: "{{ _etcd_member.data_dir }}"
    wal_dir: "{{ _etcd_member.wal_dir }}"
    cluster: false
    ca_cert: "{{ _etcd_member.ca_cert }}"
    client_cert: "{{ _etcd_member.client_cert }}"
    client_key: "{{ _etcd_member.client_key }}"
  # The other members show the CA as well.
  ignore_unreachable: true
  register: _etcd_monitor_observed

- name: Refuse a CA that is missing, or not that of the members
  quorum.etcd.etcd_plan:
    state: monitor
    clusters: "{{ _etcd_inventory.clusters }}"
    monitored: "{{ _etcd_inventory.monitoring.clusters }}"
    read: {observed: _etcd_monitor_observed}
  delegate_to: localhost
  connection: local
  become: false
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
