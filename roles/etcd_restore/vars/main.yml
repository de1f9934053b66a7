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

# What the run does, by its tag.
_etcd_restore_mode: "{{ ['etcd_history', 'etcd_keys', 'etcd_rollback'] | select('in', ansible_run_tags) | first | default('etcd_restore') }}"
# The plain snapshot: the file that the user has named, or the one that the run has made of any other source.
# Ansible reads it for `delegate_to` even in the modes that skip the task.
_etcd_restore_source: >-
  {{ {'file': {'host': '', 'path': ''}} if _etcd_restore_mode != 'etcd_restore' or not _etcd_located
  else _etcd_obtained if _etcd_located.form is defined else {'file': _etcd_located} }}
_etcd_restore_file: "{{ _etcd_restore_source.file }}"
# A unique name, so that no other file is ever replaced or removed.
_etcd_restore_copy: "{{ _etcd_parsed_restore_dir }}/.quorum-restore-{{ _etcd_restore_all.digest }}.db"
