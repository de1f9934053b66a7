---
# Derived variables, not to be set.

# The first tasks register this variable. A run that skips those tasks ends with this message.
_etcd_restore_plan: "{{ undef(hint=_etcd_not_inspected) }}"
# The result of stopping the members, if the run does that.
_etcd_restore_stopped: {}
# In check mode, the release that would have been unpacked for a static pod.
_etcd_restore_unpacked: "{{ _etcd_release | default({}) if ansible_check_mode else {} }}"
# The hosts whose control plane this host inspects: itself beside a static pod, and for all those in etcd_consumers.
_etcd_restore_nodes: >-
  {{ ([inventory_hostname] if _etcd_restore_seen.etcd.host.pod is defined else [])
  + (_etcd_peers.kubernetes.api_servers | list if inventory_hostname == _etcd_first else []) }}
# The values for the steps on the cluster, and on this host.
_etcd_restore_all: "{{ _etcd_restore_plan.restore }}"
_etcd_restore_this: "{{ _etcd_restore_plan.hosts[inventory_hostname] }}"

_etcd_restore_rollback: "{{ 'etcd_rollback' in ansible_run_tags }}"
_etcd_restore_history: "{{ 'etcd_history' in ansible_run_tags }}"
_etcd_restore_keys: "{{ 'etcd_keys' in ansible_run_tags and not _etcd_restore_history }}"
_etcd_restore_whole: "{{ not _etcd_restore_keys and not _etcd_restore_history }}"
_etcd_restore_reads: "{{ _etcd_source_value != '' and not _etcd_restore_rollback and not _etcd_restore_history }}"
# The plan that has chosen the snapshot, if the user has not named a file.
_etcd_restore_choice: "{{ _etcd_catalogue if _etcd_restore_is_obtained and _etcd_inventory.file.form != 'packed' else {} }}"
# The snapshot for messages; the host that has it as a plain file, empty for this machine; and its path.
_etcd_restore_is_obtained: "{{ _etcd_restore_whole and (_etcd_inventory.file or {}).form is defined }}"
_etcd_restore_named: "{{ _etcd_obtained.origin if _etcd_restore_is_obtained else _etcd_snapshot_names.named }}"
_etcd_restore_file: "{{ _etcd_obtained if _etcd_restore_is_obtained else _etcd_inventory.file or {'host': '', 'path': ''} }}"
# A unique name, so that no other file is ever replaced or removed.
_etcd_restore_copy: "{{ _etcd_parsed_restore_dir }}/.quorum-restore-{{ _etcd_restore_all.digest }}.db"
