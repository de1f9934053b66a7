---
- name: Copy the certificates
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: copy_certificates.yml
    rolespec_validate: false
    public: false
  when: inventory_hostname in _etcd_step.hosts
