---
- name: Take the members out of the files of applications
  ansible.builtin.include_role:
    name: quorum.etcd.etcd_consumers
    tasks_from: leave.yml
    rolespec_validate: false
    apply:
      any_errors_fatal: true
      tags: [etcd_leave]
  when: inventory_hostname in _etcd_step.hosts
  tags: [etcd_leave]
