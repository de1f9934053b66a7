---
- name: Restore the snapshot
  ansible.builtin.include_role:
    name: quorum.etcd.etcd_restore
    rolespec_validate: false
  vars:
    # Unreachable hosts have no facts.
    _etcd_recovers: "{{ _etcd_recover_all.complete }}"
    _etcd_salvaged: "{{ _etcd_recover_all.salvaged }}"
