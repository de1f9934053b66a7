---
# Derived variables, not to be set: options that tasks give their modules as `module_defaults`. They add the secrets, which no result has.
# ansible-core 2.17 renders all defaults of a block for each task, so these only use variables that are known at the start.

# The member's host on which a task runs. A task that is delegated sets it.
_etcd_host: "{{ inventory_hostname }}"  # noqa: var-naming[no-role-prefix]
_etcd_connection: >-  # noqa: var-naming[no-role-prefix]
  {{ _etcd_inventory.hosts[_etcd_host].options.connection | combine({'timeout': _etcd_parsed_timeout},
  {'login_password': _etcd_parsed_root_password, 'endpoints': _etcd_former_urls | default([])} if _etcd_host == inventory_hostname
  else {'login_password': _etcd_delegated_password}, list_merge='append') }}
# That host may be in another cluster.
_etcd_delegated_password: >-  # noqa: var-naming[no-role-prefix]
  {{ lookup('ansible.builtin.file', _etcd_inventory.hosts[_etcd_host].root_password_file)
  if _etcd_inventory.hosts[_etcd_host].root_password_file is defined
  else hostvars[_etcd_host].etcd_root_password | default(_etcd_parsed_root_password, true) }}
# A large database takes long to save or to defragment. A member that stops answering is noticed sooner.
_etcd_slow_connection: "{{ _etcd_connection | combine({'timeout': [_etcd_parsed_timeout | int, 3600] | max}) }}"  # noqa: var-naming[no-role-prefix]
_etcd_info_options: "{{ _etcd_connection | combine(_etcd_inventory.hosts[_etcd_host].options.member) }}"  # noqa: var-naming[no-role-prefix]
_etcd_service_options: "{{ _etcd_info_options | combine({'host': inventory_hostname}) }}"  # noqa: var-naming[no-role-prefix]
_etcd_repair_options: "{{ _etcd_service_options | combine({'keep_unit': true}) }}"  # noqa: var-naming[no-role-prefix]
_etcd_member_options: >-  # noqa: var-naming[no-role-prefix]
  {{ _etcd_connection | combine({'name': _etcd_member.name, 'peer_urls': [_etcd_member.peer_url], 'names': _etcd_peers.names,
  'learner': _etcd_parsed_learner}, _etcd_member.options.joining) }}

_etcd_authentication:  # noqa: var-naming[no-role-prefix]
  root_password: "{{ _etcd_parsed_root_password }}"
  previous_passwords: "{{ [_etcd_parsed_root_password_previous] if _etcd_parsed_root_password_previous else [] }}"
  users: "{{ _etcd_parsed_users }}"
  roles: "{{ _etcd_parsed_roles }}"
  consumers: "{{ _etcd_parsed_consumers }}"
  # What the inventory no longer grants is revoked.
  exact: true
  numbered_users: true
  # Without it, every run would log in as each user, which takes time.
  record: /etc/etcd/users.json

_etcd_monitor_options:  # noqa: var-naming[no-role-prefix]
  clusters: "{{ _etcd_inventory.monitoring.clusters }}"
  targets: "{{ _etcd_inventory.targets }}"
  targets_dir: "{{ _etcd_parsed_targets_dir }}"
  foreign_files: "{{ _etcd_foreign_files }}"
  timeout: "{{ _etcd_parsed_timeout }}"
  create: "{{ _etcd_sets_up_monitors | default(false) }}"
