---
- name: Read each part where the catalogue has planned it
  module_defaults:
    quorum.etcd.etcd_storage: "{{ _etcd_storage_options }}"
  run_once: true
  block:
    - name: Read the changes on their hosts
      quorum.etcd.etcd_storage:
        state: scanned
        selection: "{{ item.source.selection }}"
        origin: "{{ item.source.host }}"
        query: "{{ _etcd_catalogue.query }}"
        dest: "{{ _etcd_parsed_backup_dir }}"
      loop: "{{ _etcd_catalogue.reads.on_hosts }}"
      loop_control:
        label: "{{ item.source.path }}"
      delegate_to: "{{ item.source.host }}"
      register: _etcd_read_on_hosts  # noqa: var-naming[no-role-prefix]

    - name: Fetch the encrypted parts
      ansible.builtin.include_tasks:
        file: ../../etcd_common/tasks/carry_source.yml
        apply:
          tags: [always]
      loop: "{{ _etcd_catalogue.reads.on_controller | selectattr('source.host') }}"
      loop_control:
        loop_var: _etcd_part
        label: "{{ _etcd_part.source.path }}"
      vars:
        _etcd_chosen: "{{ _etcd_part.source }}"

    - name: Read the changes on this machine
      quorum.etcd.etcd_storage:
        state: scanned
        selection: "{{ item.source.selection }}"
        origin: "{{ item.source.host }}"
        src: "{{ _etcd_carried ~ item.index if item.source.host else omit }}"
        credentials: "{{ _etcd_credentials }}"
        identity: "{{ _etcd_private_key | default(omit, true) if item.source.selection.encrypted else omit }}"
        query: "{{ _etcd_catalogue.query }}"
        dest: "{{ lookup('quorum.etcd.etcd_scratch') }}"
      loop: "{{ _etcd_catalogue.reads.on_controller }}"
      loop_control:
        label: "{{ item.source.path }}"
      delegate_to: localhost
      connection: local
      become: false
      register: _etcd_read_on_controller  # noqa: var-naming[no-role-prefix]
