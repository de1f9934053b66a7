---
# Before the hosts, so that a recording that goes on reaches furthest there, where it needs no key.
- name: List the snapshots in buckets
  quorum.etcd.etcd_storage:
    state: buckets_listed
    cluster: "{{ _etcd_parsed_cluster }}"
    copy_to: "{{ _etcd_parsed_backup_copy_to }}"
    damaged: "{{ _etcd_damaged }}"
    credentials: "{{ _etcd_credentials }}"
    dest: "{{ lookup('quorum.etcd.etcd_scratch') if _etcd_may_offer else omit }}"
    identity: "{{ _etcd_private_key | default(omit, true) if _etcd_may_offer else omit }}"
    timeout: "{{ _etcd_parsed_backup_timeout }}"
  delegate_to: localhost
  connection: local
  become: false
  any_errors_fatal: true
  when: inventory_hostname == _etcd_first
  register: _etcd_stored  # noqa: var-naming[no-role-prefix]

# The plan reports hosts that cannot be asked.
- name: List the snapshots on each host
  quorum.etcd.etcd_storage:
    state: listed
    cluster: "{{ _etcd_parsed_cluster }}"
    data_dir: "{{ _etcd_parsed_data }}"
    wal_dir: "{{ _etcd_member.wal_dir }}"
    dirs: "{{ [_etcd_parsed_backup_dir, _etcd_parsed_rm_snapshot_dir] | select | unique }}"
    dest: "{{ _etcd_parsed_backup_dir if _etcd_may_offer else omit }}"
    copy_to: "{{ _etcd_parsed_backup_copy_to }}"
    damaged: "{{ _etcd_damaged }}"
    timeout: "{{ _etcd_parsed_backup_timeout }}"
  ignore_unreachable: true
  ignore_errors: true
  register: _etcd_indexed  # noqa: var-naming[no-role-prefix]

- name: Put them in order
  quorum.etcd.etcd_plan:
    state: catalogue
    clusters: "{{ _etcd_inventory.clusters }}"
    file: "{{ _etcd_located if _etcd_chooses else omit }}"
    purpose: "{{ _etcd_snapshot_purpose | default('read') }}"
    cluster_id: "{{ _etcd_parsed_snapshot_cluster_id }}"
    timeline: "{{ _etcd_parsed_restore_timeline }}"
    unavailable: "{{ _etcd_unavailable | default('') }}"
    inquiry: "{{ _etcd_inquiry | default(omit) }}"
    decrypts: "{{ etcd_backup_identity | default('') is truthy }}"
    read: {indexed: _etcd_indexed, stored: _etcd_stored}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_catalogue  # noqa: var-naming[no-role-prefix]

- name: Show the {{ 'chosen snapshot' if _etcd_chooses else 'recordings' if _etcd_inquiry is defined else 'snapshots' }}
  ansible.builtin.debug:
    msg: "{{ _etcd_catalogue.table }}"
  run_once: true
