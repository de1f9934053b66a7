---
# The snapshot may be from lost hosts, whose password nobody has, or from a time in which the cluster had a public one.
- name: Try root's password
  quorum.etcd.etcd_info:
    cluster: false
    logins: true
  when: inventory_hostname in _etcd_step.hosts
  register: _etcd_restore_login

- name: Replace the root password of the snapshot
  ansible.builtin.include_tasks: ../../etcd_common/tasks/reset_password.yml
  when: _etcd_restore_login.etcd.logins.known.enabled | default(false) and not _etcd_restore_login.etcd.logins.known.accepted
