---
- name: Inspect the host{{ ' and its cluster' if _etcd_asks else '' }}
  quorum.etcd.etcd_info:
    # The options that follow from the inventory, for a settled member. The plan depends on what this finds.
    read:
      own: _etcd_inventory
      options: {cluster: _etcd_asks, login_password: _etcd_parsed_root_password, timeout: _etcd_parsed_timeout}
      as_json: {credentials: _etcd_credentials, receivers: _etcd_receivers}
    authentication: >-
      {{ _etcd_authentication if _etcd_inventory.steps.auth and inventory_hostname == _etcd_first and _etcd_member.authentication else omit }}
  register: _etcd_info
