---
# Only the variables that are set, because the others keep their installed values.
_etcd_receivers: >-  # noqa: var-naming[no-role-prefix]
  {{ {} if etcd_notify | default(none) is none and etcd_heartbeat_url | default(none) is none else
  dict([('notify', etcd_notify | from_yaml if etcd_notify | default(none) is string else etcd_notify | default(none)),
  ('heartbeat_url', etcd_heartbeat_url | default(none))] | rejectattr(1, 'none')) }}
