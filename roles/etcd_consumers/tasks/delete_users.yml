---
- name: Delete the users of old passwords
  quorum.etcd.etcd_auth:
    root_password: "{{ _etcd_authentication.root_password }}"
    users: "{{ _etcd_authentication.users }}"
    roles: "{{ _etcd_authentication.roles }}"
    consumers: "{{ _etcd_authentication.consumers | rejectattr('name', 'in', _etcd_consumers_plan.behind) | list }}"
    numbered_users: true
    retire: true
  module_defaults:
    quorum.etcd.etcd_auth: "{{ _etcd_connection }}"
  when: inventory_hostname in _etcd_step.hosts
  tags: [etcd_auth]
