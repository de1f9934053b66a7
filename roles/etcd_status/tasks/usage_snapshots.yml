---
# A plain file is read where it is.
- name: Read the named snapshots
  module_defaults:
    quorum.etcd.etcd_usage:
      without_hash: "{{ 'unhashed' in _etcd_member.forced }}"
      top: "{{ _etcd_parsed_usage_top }}"
  vars:
    _etcd_snapshot_purpose: compare
    _etcd_usable_on: "{{ groups.all + [''] }}"
    _etcd_status_holder: "{{ _etcd_obtained.file.host | default('') }}"
  block:
    - name: Obtain the snapshot
      ansible.builtin.include_tasks:
        file: ../../etcd_common/tasks/obtain_snapshot.yml
        apply:
          tags: [always]
      vars:
        _etcd_located: "{{ _etcd_inventory.file }}"
      when: _etcd_inventory.file is truthy

    - name: Read the snapshot
      quorum.etcd.etcd_usage:
        path: "{{ _etcd_obtained.file.path }}"
        origin: "{{ _etcd_obtained.file.origin }}"
      delegate_to: "{{ _etcd_status_holder or 'localhost' }}"
      connection: "{{ omit if _etcd_status_holder else 'local' }}"
      become: "{{ _etcd_status_holder != '' }}"
      run_once: true
      any_errors_fatal: true
      when: _etcd_inventory.file is truthy
      register: _etcd_status_file

    - name: Obtain the earlier snapshot
      ansible.builtin.include_tasks:
        file: ../../etcd_common/tasks/obtain_snapshot.yml
        apply:
          tags: [always]
      vars:
        _etcd_located: "{{ _etcd_inventory.earlier_file }}"
      when: _etcd_inventory.earlier_file is truthy

    - name: Read the earlier snapshot
      quorum.etcd.etcd_usage:
        path: "{{ _etcd_obtained.file.path }}"
        origin: "{{ _etcd_obtained.file.origin }}"
      delegate_to: "{{ _etcd_status_holder or 'localhost' }}"
      connection: "{{ omit if _etcd_status_holder else 'local' }}"
      become: "{{ _etcd_status_holder != '' }}"
      run_once: true
      any_errors_fatal: true
      when: _etcd_inventory.earlier_file is truthy
      register: _etcd_status_earlier_file
