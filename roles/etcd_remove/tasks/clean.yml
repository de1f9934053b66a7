---
- name: Clean up the host
  when: inventory_hostname in _etcd_step.hosts
  tags: [etcd_data]
  vars:
    _etcd_title: Remove the configuration and the scheduled jobs
  block:
    - name: Remove the scheduled jobs, with their results and metrics
      quorum.etcd.etcd_jobs:
        state: absent

    - name: Remove the rules that runs have added to the firewall
      quorum.etcd.etcd_firewall:
        state: absent
      when: _etcd_parsed_firewall | bool

    - name: Remove configuration, certificates, unit and environment
      quorum.etcd.etcd_conf:
        foreign_files: "{{ _etcd_foreign_files }}"
      module_defaults:
        quorum.etcd.etcd_conf: "{{ _etcd_remove_plan.cleanup }}"

    - name: Remove snapshots of interrupted restores
      quorum.etcd.etcd_send:
        dest: "{{ _etcd_parsed_restore_dir }}/.quorum-restore-none.db"
        state: absent

    - name: Make systemd forget the unit
      quorum.etcd.etcd_service:
        state: stopped
        enabled: false
        kill: true
        force: true
      environment:
        # This is the last module on the host, so its executable goes, too.
        QUORUM_ETCD_UNINSTALL: 'true'
      # In check mode the unit still exists, and its stop was reported already.
      when: not ansible_check_mode
