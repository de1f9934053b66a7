---
# Only with etcd_force=outage. No member serves before the others have the new release, so no host can put its old one back by itself.
- name: Stop all members
  quorum.etcd.etcd_service:
    state: stopped
    kill: true
    force: true

- name: Save the databases of clusters without a snapshot
  ansible.builtin.include_tasks: save_database.yml
  when: _etcd_parsed_cluster not in _etcd_upgrade_plan.saves and not ansible_check_mode

- name: Check the data of all members before one of them starts
  quorum.etcd.etcd_service: &upgraded
    state: upgraded
    version: "{{ _etcd_upgrade_this.to }}"
    check_v2_store: "{{ _etcd_upgrade_this.checks_v2_store }}"
    wait: false
  check_mode: true
  changed_when: false
  when: _etcd_upgrade_this.checks_v2_store

- name: Start the cluster with the new release
  block:
    - name: Start all members with the new release
      quorum.etcd.etcd_service: *upgraded

    - name: Wait until they serve
      quorum.etcd.etcd_service:
        state: started
  rescue:
    - name: Report the next step, and the way back
      ansible.builtin.fail:
        msg: >-
          cluster {{ _etcd_parsed_cluster }} does not serve with etcd {{ _etcd_upgrade_this.to }}: correct that, then run the same command again, which
          stops and starts all its members again. To go back to the old release and its data instead, follow "Going back" in the README of role
          etcd_upgrade, with the upgrade-*.db in {{ _etcd_upgrade_backups }} from before the first attempt
