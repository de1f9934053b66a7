---
# Derived variables, not to be set.

# What `etcd_inventory` needs to locate `etcd_snapshot`. The result of a salvage takes the place of any source that it has started from.
_etcd_snapshot_names:  # noqa: var-naming[no-role-prefix]
  named: "{{ _etcd_salvaged | default('') or _etcd_parsed_snapshot | expanduser }}"
  # Where Ansible leaves the words of `-e` that belong to no variable.
  stray: "{{ _raw_params | default('') | string }}"
  hosts: "{{ groups.all }}"
  directory: "{{ lookup('ansible.builtin.env', 'PWD') }}"
# The same where a time or a revision in a recording can stand for a snapshot; the variable that is set, and its value.
_etcd_source_names: >-  # noqa: var-naming[no-role-prefix]
  {{ _etcd_snapshot_names if _etcd_salvaged | default('') else
  _etcd_snapshot_names | combine({'time': _etcd_parsed_restore_time | default('', true) | string, 'revision': _etcd_parsed_restore_revision}) }}
_etcd_source_variable: >-  # noqa: var-naming[no-role-prefix]
  {{ 'etcd_restore_time' if _etcd_parsed_restore_time else 'etcd_restore_revision' if _etcd_parsed_restore_revision else 'etcd_snapshot' }}
_etcd_source_value: >-  # noqa: var-naming[no-role-prefix]
  {{ (_etcd_salvaged | default('') or _etcd_parsed_restore_time or _etcd_parsed_restore_revision or _etcd_parsed_snapshot or '') | string }}
# Where it is. A caller that obtains another snapshot overrides this.
_etcd_located: "{{ _etcd_inventory.file }}"  # noqa: var-naming[no-role-prefix]
# Whether the catalogue has to choose what that stands for; its plan if so; and the snapshot or the part of a recording to read.
_etcd_needs_choice: "{{ _etcd_located.form | default('') in ['time', 'recorded'] }}"  # noqa: var-naming[no-role-prefix]
_etcd_choice: "{{ _etcd_catalogue if _etcd_needs_choice else {} }}"  # noqa: var-naming[no-role-prefix]
_etcd_source: "{{ _etcd_chosen | default(_etcd_choice.chosen) | default(_etcd_located) }}"  # noqa: var-naming[no-role-prefix]
# The files of recordings that an earlier round has found damaged.
_etcd_damaged: "{{ _etcd_step.damaged | default([]) }}"  # noqa: var-naming[no-role-prefix]
# Whether obtain_snapshot.yml leaves it where it is. The caller names the hosts on which it can use a plain file.
_etcd_stays: "{{ _etcd_source.form | default('plain') == 'plain' and _etcd_source.host in _etcd_usable_on }}"  # noqa: var-naming[no-role-prefix]
# How the paths of this run's files on a member begin. Another run leaves them alone.
_etcd_run_file: >-  # noqa: var-naming[no-role-prefix]
  {{ _etcd_parsed_backup_dir }}/.quorum-restore-run-{{ lookup('quorum.etcd.etcd_scratch') | basename }}
# Whether a restore may have to offer several clusters, each with its members.
_etcd_may_offer: >-  # noqa: var-naming[no-role-prefix]
  {{ _etcd_snapshot_purpose | default('') == 'restore' and not _etcd_parsed_snapshot_cluster_id }}
# Where lend_snapshot.yml puts the snapshot there.
_etcd_lent: "{{ _etcd_run_file }}.db"  # noqa: var-naming[no-role-prefix]
# The member that uses it, and the path there.
_etcd_borrowed:  # noqa: var-naming[no-role-prefix]
  host: "{{ _etcd_obtained.file.host | default(_etcd_worker.host, true) }}"
  path: "{{ _etcd_obtained.file.path if _etcd_obtained.file.host | default('') else _etcd_lent }}"
# Where carry_source.yml puts a source on this machine.
_etcd_carried: "{{ lookup('quorum.etcd.etcd_scratch') }}/carried"  # noqa: var-naming[no-role-prefix]
# The options of etcd_storage on any machine, and those with which this one makes a plain snapshot of `_etcd_source`.
_etcd_storage_options:  # noqa: var-naming[no-role-prefix]
  cluster: "{{ _etcd_parsed_cluster }}"
  copy_to: "{{ _etcd_parsed_backup_copy_to }}"
  damaged: "{{ _etcd_damaged }}"
  timeout: "{{ _etcd_parsed_backup_timeout }}"
  max_size: "{{ _etcd_parsed_backup_max_size }}"
_etcd_saving:  # noqa: var-naming[no-role-prefix]
  src: "{{ _etcd_carried if _etcd_source.host else none }}"
  dest: "{{ lookup('quorum.etcd.etcd_scratch') }}/snapshot.db"
  credentials: "{{ _etcd_credentials }}"
  identity: "{{ _etcd_private_key if _etcd_source.selection.encrypted | default(_etcd_source.path is search('[.]age$')) else none }}"
  without_hash: "{{ 'unhashed' in _etcd_member.forced }}"
# The private key, only for tasks on this machine. They report a missing file: the lookup would print the value, which may be the key by mistake.
_etcd_private_key: >-  # noqa: var-naming[no-role-prefix]
  {{ lookup('ansible.builtin.file', [lookup('ansible.builtin.env', 'PWD'), etcd_backup_identity | expanduser] | path_join, errors='ignore')
  if etcd_backup_identity | default('') else '' }}

_etcd_credentials: >-  # noqa: var-naming[no-role-prefix]
  {{ (etcd_backup_credentials | from_yaml if etcd_backup_credentials | default([]) is string else etcd_backup_credentials | default([])) or [] }}
