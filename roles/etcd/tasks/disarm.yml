---
- name: Disarm NOSPACE
  quorum.etcd.etcd_maintenance:
    endpoints: "{{ _etcd_member.endpoints }}"
    ca_cert: /etc/etcd/ca.crt
    client_cert: "{{ _etcd_client.cert }}"
    client_key: "{{ _etcd_client.key }}"
    login_user: root
    login_password: "{{ _etcd_parsed_root_password }}"
    timeout: "{{ _etcd_parsed_timeout }}"
    disarm: [NOSPACE]
    quota: "{{ [_etcd_member.quota, 0] | max }}"
  when: inventory_hostname in _etcd_step.hosts
