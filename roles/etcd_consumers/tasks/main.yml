---
- name: Read the inventory
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: true
  tags: [always, etcd_consumers]

- name: Refresh the applications that use etcd
  module_defaults:
    quorum.etcd.etcd_auth: &connection
      endpoints: "{{ _etcd_member.endpoints }}"
      ca_cert: /etc/etcd/ca.crt
      client_cert: "{{ _etcd_client.cert }}"
      client_key: "{{ _etcd_client.key }}"
      login_user: root
      login_password: "{{ _etcd_parsed_root_password }}"
      timeout: "{{ _etcd_parsed_timeout }}"
    quorum.etcd.etcd_info:
      <<: *connection
      data_dir: "{{ _etcd_parsed_data }}"
      wal_dir: "{{ _etcd_member.wal_dir }}"
  block:
    - name: Refresh the consumers
      ansible.builtin.import_tasks: refresh.yml
      tags: [etcd_consumers]
