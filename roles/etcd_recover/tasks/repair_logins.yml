---
- name: Repair the logins
  quorum.etcd.etcd_auth:
    endpoints: "{{ _etcd_member.endpoints }}"
    ca_cert: /etc/etcd/ca.crt
    client_cert: "{{ _etcd_client.cert }}"
    client_key: "{{ _etcd_client.key }}"
    root_password: "{{ _etcd_authentication.root_password }}"
    previous_passwords: "{{ _etcd_authentication.previous_passwords }}"
    users: "{{ _etcd_authentication.users }}"
    roles: "{{ _etcd_authentication.roles }}"
    consumers: "{{ _etcd_authentication.consumers }}"
    exact: "{{ _etcd_authentication.exact }}"
    numbered_users: "{{ _etcd_authentication.numbered_users }}"
    # Each member checks each user's password.
    timeout: "{{ _etcd_parsed_timeout | int + 2 * _etcd_authentication.users | length }}"
    repair: true
  when: inventory_hostname in _etcd_step.hosts
  # The next pass reports what is left, and makes the other repairs.
  ignore_errors: true
  register: _etcd_recover_logins
