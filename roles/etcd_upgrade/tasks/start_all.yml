---
- name: Start the cluster with the new release
  when: inventory_hostname in _etcd_step.hosts
  block:
    - name: Start all members with the new release
      quorum.etcd.etcd_service:
        state: upgraded
        version: "{{ _etcd_upgrade_this.to }}"
        check_v2_store: "{{ _etcd_upgrade_this.checks_v2_store }}"
        wait: false

    - name: Wait until they serve
      quorum.etcd.etcd_service:
        state: started
  rescue:
    - name: Report the next step, and the way back
      ansible.builtin.fail:
        msg: >-
          cluster {{ _etcd_parsed_cluster }} does not serve with etcd {{ _etcd_upgrade_this.to }}: correct that, then run the same command again, which
          stops and starts all its members again. To go back to the old release and its data instead, follow "Going back" in the guide
          Upgrades, with the upgrade-*.db in {{ _etcd_upgrade_backups }} from before the first attempt
