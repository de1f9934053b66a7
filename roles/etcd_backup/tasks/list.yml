---
- name: List the snapshots
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: list_snapshots.yml
    rolespec_validate: false
    public: false
  vars:
    _etcd_chooses: false
