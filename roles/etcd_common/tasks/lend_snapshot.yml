---
# Makes `etcd_snapshot` a plain file on one member, also in check mode. The caller removes `_etcd_lent` from that host.
# It follows choose_worker.yml.
- name: Obtain the snapshot
  ansible.builtin.import_tasks: ../../etcd_common/tasks/obtain_snapshot.yml
  vars:
    _etcd_usable_on: "{{ _etcd_worker.reachable }}"

- name: Note which member uses it
  ansible.builtin.set_fact:
    _etcd_borrowed:  # noqa: var-naming[no-role-prefix]
      host: "{{ _etcd_obtained.host or _etcd_worker.host }}"
      path: "{{ _etcd_obtained.path if _etcd_obtained.host else _etcd_lent }}"
      origin: "{{ _etcd_obtained.origin }}"

- name: Send it there
  quorum.etcd.etcd_send:
    src: "{{ _etcd_obtained.path }}"
    dest: "{{ _etcd_lent }}"
  check_mode: false
  changed_when: false
  when: inventory_hostname == _etcd_borrowed.host and not _etcd_obtained.host
