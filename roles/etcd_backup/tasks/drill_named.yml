---
- name: Choose the snapshot, and a copy from each destination
  ansible.builtin.import_tasks: ../../etcd_common/tasks/choose_snapshot.yml
  vars:
    _etcd_snapshot_purpose: drill
    _etcd_title: Choose the snapshots

- name: Choose a host
  ansible.builtin.import_tasks: ../../etcd_common/tasks/choose_worker.yml

- name: Run a drill with each
  ansible.builtin.include_tasks: drill_file.yml
  loop: "{{ _etcd_catalogue.drills | default([_etcd_inventory.file]) }}"
  loop_control:
    loop_var: _etcd_chosen
    label: "{{ _etcd_chosen.path }}"

- name: Report destinations without a copy
  ansible.builtin.fail:
    msg: "{{ _etcd_catalogue.unproved | join('; ') }}"
  run_once: true
  when: _etcd_catalogue.unproved | default([]) | length > 0
