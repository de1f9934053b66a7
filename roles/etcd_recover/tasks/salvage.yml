---
# The next plan decides whether the result is restored.
- name: Salvage the data of the members
  module_defaults:
    quorum.etcd.etcd_salvage:
      data_dir: "{{ _etcd_parsed_data }}"
      wal_dir: "{{ _etcd_member.wal_dir if _etcd_member.has_wal_dir else omit }}"
      backup_dir: "{{ _etcd_parsed_backup_dir }}"
  any_errors_fatal: true
  block:
    - name: Bring the data of the other members to one host
      ansible.builtin.include_tasks: gather_data.yml
      when: _etcd_step.hosts | length > 1

    - name: Bring the named snapshot there too
      ansible.builtin.include_tasks: gather_snapshot.yml
      when: _etcd_source_value != ''

    - name: Make a snapshot from what is left
      quorum.etcd.etcd_salvage:
        host: "{{ inventory_hostname }}"
        dest: "{{ _etcd_parsed_backup_dir }}/salvaged"
        archives: "{{ _etcd_recover_archives }}"
        backups: "{{ {_etcd_source_value: _etcd_lent} if _etcd_source_value != '' else {} }}"
        binary: "{{ _etcd_parsed_binary }}"
      when: inventory_hostname == _etcd_recover_all.salvage
      # The next plan reports a failure, with what else can be done.
      ignore_errors: true
      register: _etcd_recover_salvaged
  always:
    - name: Remove the copies
      quorum.etcd.etcd_send:
        dest: "{{ item }}"
        state: absent
      loop: "{{ _etcd_recover_copies }}"
      changed_when: false
