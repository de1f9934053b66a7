---
# The options of etcd_auth for this host's cluster.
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
