---
# Makes `etcd_snapshot` a plain file on one member, also in check mode. The caller removes `_etcd_lent` from that host.
# It follows choose_worker.yml.
- name: Obtain the snapshot
  ansible.builtin.import_tasks: ../../etcd_common/tasks/obtain_snapshot.yml
  vars:
    _etcd_usable_on: "{{ _etcd_worker.reachable }}"

- name: Send it there
  quorum.etcd.etcd_send:
    src: "{{ _etcd_obtained.file.path }}"
    dest: "{{ _etcd_lent }}"
  check_mode: false
  changed_when: false
  when: inventory_hostname == _etcd_borrowed.host and not _etcd_obtained.file.host
