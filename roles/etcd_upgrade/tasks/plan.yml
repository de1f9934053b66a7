---
# The plan reports hosts that cannot be reached or inspected, together with all other problems. One host compares the members' data.
- name: Inspect the host and its cluster
  quorum.etcd.etcd_info:
    wait: true
    hash: "{{ inventory_hostname == _etcd_first }}"
    timeout: "{{ [_etcd_parsed_timeout | int, 600] | max }}"
  ignore_unreachable: true
  ignore_errors: true
  register: _etcd_upgrade_observed

- name: Plan the next step, and refuse what is unsafe
  quorum.etcd.etcd_plan:
    state: upgrade
    clusters: "{{ _etcd_inventory.clusters }}"
    releases: "{{ _etcd_inventory.releases }}"
    configurations: "{{ _etcd_upgrade_configurations }}"
    path: "{{ _etcd_parsed_upgrade_path }}"
    pause_after: "{{ _etcd_parsed_upgrade_pause_after }}"
    previous: "{{ _etcd_upgrade_previous | default(omit, true) }}"
    read: {observed: _etcd_upgrade_observed, applications: _etcd_consumers_seen}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_upgrade_plan

- name: Show the plan, or the versions of the clusters
  ansible.builtin.debug:
    msg: "{{ _etcd_upgrade_plan.report }}"
  run_once: true
