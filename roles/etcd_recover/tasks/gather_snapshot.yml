---
- name: Locate the snapshot
  ansible.builtin.import_tasks: ../../etcd_common/tasks/inventory.yml
  vars:
    _etcd_role: etcd_recover
    _etcd_reads: "{{ _etcd_source_names }}"

- name: Obtain the snapshot
  ansible.builtin.import_tasks: ../../etcd_common/tasks/obtain_snapshot.yml
  vars:
    _etcd_snapshot_purpose: restore
    _etcd_usable_on: ['']

- name: Send it to the hosts that use it
  quorum.etcd.etcd_send:
    src: "{{ _etcd_obtained.file.path }}"
    dest: "{{ _etcd_lent }}"
  when: inventory_hostname == _etcd_recover_all.salvage or inventory_hostname in _etcd_recover_all.repaired
  changed_when: false
