---
# If this fails, the plan reports it together with all other problems.
- name: Verify the snapshot
  quorum.etcd.etcd_snapshot:
    state: verified
    path: "{{ _etcd_restore_file.path }}"
    without_hash: "{{ 'unhashed' in _etcd_member.forced }}"
  delegate_to: "{{ _etcd_restore_file.host or 'localhost' }}"
  connection: "{{ omit if _etcd_restore_file.host else 'local' }}"
  become: "{{ _etcd_restore_file.host != '' }}"
  run_once: true
  ignore_unreachable: true
  ignore_errors: true
  register: _etcd_restore_verified
  when: _etcd_located is truthy

# The plan reports hosts that cannot be reached or inspected, together with all other problems.
- name: Inspect the host and its cluster
  quorum.etcd.etcd_info:
    usage: "{{ inventory_hostname == ansible_play_hosts[0] }}"
    log: true
    writes_after: "{{ _etcd_restore_verified.applied_index | default(omit, true) }}"
  ignore_unreachable: true
  ignore_errors: true
  register: _etcd_restore_seen

# The plan reports these hosts too.
- name: Inspect the control plane of Kubernetes
  quorum.etcd.etcd_kubernetes:
    unit: "{{ _etcd_api_server_unit }}"
  loop: "{{ _etcd_restore_nodes }}"
  delegate_to: "{{ item }}"
  ignore_unreachable: true
  ignore_errors: true
  any_errors_fatal: false
  register: _etcd_restore_control_planes

- name: Refuse what is unsafe
  quorum.etcd.etcd_plan:
    state: restore
    key: "{{ _etcd_parsed_restore_key }}"
    object: "{{ _etcd_parsed_restore_object | default(omit, true) }}"
    until_revision: "{{ _etcd_parsed_restore_until | default(omit, true) }}"
    key_prefix: "{{ _etcd_parsed_restore_prefix }}"
    namespace: "{{ _etcd_parsed_restore_namespace }}"
    revision: "{{ omit if _etcd_salvaged | default('') else _etcd_parsed_restore_revision | default(omit, true) }}"
    clusters: "{{ _etcd_inventory.clusters }}"
    hosts: "{{ ansible_play_hosts_all }}"
    rollback: "{{ _etcd_restore_mode == 'etcd_rollback' }}"
    snapshot: "{{ _etcd_restore_file.origin | default(_etcd_snapshot_names.named) }}"
    file: "{{ _etcd_restore_file }}"
    history: "{{ _etcd_choice.history | default([]) }}"
    recorded_revision: "{{ _etcd_choice.recorded_revision | default(0) }}"
    rebuilt: "{{ _etcd_restore_source.recipe | default(omit) }}"
    target: "{{ _etcd_inventory.file.path if _etcd_restore_source.recipe is defined else '' }}"
    verified: "{{ _etcd_restore_verified }}"
    bump: "{{ _etcd_parsed_restore_bump }}"
    recovers: "{{ _etcd_recovers | default(false) }}"
    fetch_dir: "{{ lookup('ansible.builtin.config', 'ANSIBLE_HOME') }}/tmp"
    read: {observed: _etcd_restore_seen, control_planes: _etcd_restore_control_planes}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_restore_plan
