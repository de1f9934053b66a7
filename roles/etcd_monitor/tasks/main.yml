---
# All hosts are checked before any is changed.
- name: Read the inventory
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: true
  vars:
    _etcd_role: etcd_monitor
  tags: [always]

- name: Monitoring of etcd clusters
  any_errors_fatal: true
  module_defaults:
    quorum.etcd.etcd_metrics:
      member: "{{ _etcd_monitor_own.member }}"
      node_exporter: "{{ _etcd_monitor_own.node_exporter | default(omit, true) }}"
      metrics_dir: "{{ _etcd_parsed_backup_metrics_dir }}"
      root_password: "{{ _etcd_parsed_root_password }}"
      foreign_files: "{{ _etcd_foreign_files }}"
    quorum.etcd.etcd_monitor:
      foreign_files: "{{ _etcd_foreign_files }}"
      clusters: "{{ _etcd_inventory.monitoring.clusters }}"
      targets: "{{ _etcd_inventory.targets }}"
      targets_dir: "{{ _etcd_parsed_targets_dir }}"
      dir: "{{ _etcd_monitor_dir }}"
      timeout: "{{ _etcd_parsed_timeout }}"
  block:
    - name: Check that node_exporter can serve the status of the member
      quorum.etcd.etcd_metrics:
        state: present
      check_mode: true
      diff: false
      changed_when: false
      # So that one run names what the servers lack too.
      ignore_errors: true
      register: _etcd_monitor_checked
      tags: [etcd_metrics]

    - name: Inspect the servers
      ansible.builtin.import_tasks: inspect.yml
      tags: [etcd_monitor_conf]

    - name: Refuse members whose status would not be served
      ansible.builtin.fail:
        msg: "{{ _etcd_monitor_checked.msg }}"
      when: _etcd_monitor_checked is failed
      tags: [etcd_metrics]

    - name: Install the timer that exports the status of the member
      quorum.etcd.etcd_metrics:
        state: present
      register: _etcd_monitor_timer
      tags: [etcd_metrics]

    - name: Configure the servers
      ansible.builtin.import_tasks: configure.yml
      tags: [etcd_monitor_conf]
