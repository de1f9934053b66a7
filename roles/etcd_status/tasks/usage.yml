---
- name: Read the named snapshots
  ansible.builtin.import_tasks: usage_snapshots.yml

# The report names the clusters that could not be read.
- name: Read one member of each cluster
  when: _etcd_inventory.file is falsy
  block:
    - name: Inspect the host and its cluster
      quorum.etcd.etcd_info:
        read: {own: _etcd_inventory}
        cluster: true
      module_defaults:
        quorum.etcd.etcd_info: "{{ _etcd_connection }}"
      ignore_unreachable: true
      ignore_errors: true
      register: _etcd_status_usage_observed

    - name: Choose the members
      quorum.etcd.etcd_plan:
        state: usage_readers
        clusters: "{{ _etcd_inventory.clusters }}"
        read: {observed: _etcd_status_usage_observed}
      delegate_to: localhost
      connection: local
      become: false
      run_once: true
      register: _etcd_status_usage_chosen

    - name: Read the database
      quorum.etcd.etcd_usage:
        scratch_dir: "{{ _etcd_parsed_usage_dir }}"
        top: "{{ _etcd_parsed_usage_top }}"
      module_defaults:
        quorum.etcd.etcd_usage: "{{ _etcd_slow_connection }}"
      when: inventory_hostname in _etcd_status_usage_chosen.readers
      ignore_unreachable: true
      ignore_errors: true
      register: _etcd_status_usage_measured

- name: Find out what makes room
  quorum.etcd.etcd_plan:
    state: usage
    clusters: "{{ _etcd_inventory.clusters }}"
    top: "{{ _etcd_parsed_usage_top }}"
    page: "{{ _etcd_parsed_status_html | length > 0 }}"
    status: "{{ _etcd_status_plan.status | default({}) }}"
    databases: "{{ {'file': _etcd_status_file.etcd | default(none), 'earlier_file': _etcd_status_earlier_file.etcd | default(none)} }}"
    read: {measured: _etcd_status_usage_measured}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_status_usage_plan

- name: Show what fills the databases
  ansible.builtin.debug:
    msg: "{{ _etcd_status_usage_plan.usage if _etcd_parsed_status_format == 'json' else _etcd_status_usage_plan.report }}"
  run_once: true

- name: Write the results as JSON
  ansible.builtin.import_tasks: json.yml

- name: Write the page with the charts
  ansible.builtin.import_tasks: page.yml
  vars:
    _etcd_status_page: "{{ _etcd_status_usage_plan.page }}"

- name: Fail if a database was not read
  ansible.builtin.fail:
    msg: "{{ _etcd_status_usage_plan.unread | join('; ') }}"
  when: _etcd_status_usage_plan.unread | length > 0
  run_once: true
