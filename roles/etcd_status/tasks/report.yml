---
# Hosts that cannot be reached or inspected are part of the status.
- name: Inspect the host and its cluster
  quorum.etcd.etcd_info:
    read:
      own: _etcd_inventory
      options: {login_password: _etcd_parsed_root_password, timeout: _etcd_parsed_timeout}
      as_json: {credentials: _etcd_credentials, receivers: _etcd_receivers}
    cluster: true
    compare: true
    logins: true
    authentication: "{{ _etcd_authentication if inventory_hostname == _etcd_first and _etcd_member.authentication else omit }}"
    timers: true
    perf: {heartbeat_interval: "{{ _etcd_parsed_heartbeat_interval }}"}
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
  ignore_unreachable: true
  ignore_errors: true
  register: _etcd_status_observed

- name: Inspect the applications that use the cluster
  ansible.builtin.include_role:
    name: quorum.etcd.etcd_consumers
    tasks_from: status.yml
    rolespec_validate: false
  vars:
    _etcd_consumers_observed: _etcd_status_observed
  when: _etcd_inventory.consumers[_etcd_parsed_cluster] is defined

- name: Inspect the monitoring hosts
  ansible.builtin.import_tasks: ../../etcd_common/tasks/inspect_monitors.yml

- name: Find out what the clusters need
  quorum.etcd.etcd_plan:
    state: status
    clusters: "{{ _etcd_inventory.clusters }}"
    page: "{{ _etcd_parsed_status_html | length > 0 }}"
    read: {observed: _etcd_status_observed, consumers: _etcd_consumers_seen, local_consumers: _etcd_consumers_local, servers: _etcd_monitors}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_status_plan

- name: Show the status
  ansible.builtin.debug:
    msg: "{{ _etcd_status_plan.status if _etcd_parsed_status_format == 'json' else _etcd_status_plan.report }}"
  run_once: true

- name: Write the results as JSON
  ansible.builtin.import_tasks: json.yml

- name: Write the page
  ansible.builtin.import_tasks: page.yml
  vars:
    _etcd_status_page: "{{ _etcd_status_plan.page }}"

- name: Fail if a cluster needs attention
  ansible.builtin.fail:
    msg: a cluster needs attention now, for the reasons above
  when: >-
    (_etcd_status_plan.warning if _etcd_parsed_status_strict == 'warning'
    else _etcd_parsed_status_strict | bool and _etcd_status_plan.critical)
  run_once: true
