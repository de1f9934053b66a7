---
- name: Inspect the host and its cluster
  quorum.etcd.etcd_info:
    log: true
    examine: true
    logins: true
    snapshot_dirs: ["{{ _etcd_parsed_backup_dir }}", "{{ _etcd_parsed_data }}/snapshots"]
    copies: "{{ _etcd_member.copies }}"
  # Hosts that are down, or where nothing can be started, are part of the diagnosis.
  ignore_unreachable: true
  ignore_errors: true
  # Role etcd uses this variable.
  register: _etcd_info  # noqa: var-naming[no-role-prefix]

- name: Plan the repairs
  ansible.builtin.import_tasks: plan.yml
  vars:
    _etcd_recover_reads: {observed: _etcd_info, started: _etcd_recover_started, salvaged: _etcd_recover_salvaged}
