---
- name: Install the release archive
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: install_archive.yml
    rolespec_validate: false
    public: false
  when: inventory_hostname in _etcd_step.hosts
