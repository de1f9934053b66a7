---
# A single call, so that a member that does not serve gets its old release back even if the controller has died.
- name: Change the member's release, and wait until it serves on {{ _etcd_step.hosts | join(', ') }}
  quorum.etcd.etcd_service:
    state: upgraded
    version: "{{ _etcd_upgrade_this.to }}"
    check_v2_store: "{{ _etcd_upgrade_this.checks_v2_store }}"
    delete_v2_store: "{{ 'v2_store' in _etcd_member.forced }}"
    downgrade: "{{ 'downgrade' in _etcd_member.forced }}"
    force: "{{ 'restart' in _etcd_member.forced or _etcd_upgrade_this.unguarded }}"
  when: inventory_hostname in _etcd_step.hosts
