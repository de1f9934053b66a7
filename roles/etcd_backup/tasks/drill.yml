---
- name: Restore the newest snapshot on a scratch server
  quorum.etcd.etcd_backup:
    state: drilled
  register: _etcd_backup_drilled
  when: inventory_hostname in _etcd_step.hosts

- name: Report how long it took
  ansible.builtin.debug:
    msg: "{{ _etcd_backup_drilled.message }}"
  when: _etcd_backup_drilled is not skipped
