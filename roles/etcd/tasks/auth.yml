---
# One host does this for its cluster.
- name: Enable authentication, with users, roles and permissions
  quorum.etcd.etcd_auth:
    root_password: "{{ _etcd_authentication.root_password }}"
    previous_passwords: "{{ _etcd_authentication.previous_passwords }}"
    users: "{{ _etcd_authentication.users }}"
    roles: "{{ _etcd_authentication.roles }}"
    consumers: "{{ _etcd_authentication.consumers }}"
    exact: "{{ _etcd_authentication.exact }}"
    numbered_users: "{{ _etcd_authentication.numbered_users }}"
    record: "{{ _etcd_authentication.record }}"
    # Each user's password takes etcd some 50 ms to check or to set.
    timeout: "{{ _etcd_parsed_timeout | int + _etcd_parsed_users | length }}"
    predicted_new: "{{ _etcd_this.founds | default(false) }}"
  register: _etcd_authenticated
  when: inventory_hostname == _etcd_speaker
  any_errors_fatal: true

# Timers and etcdctl log in with it. A loop on one host, because with run_once an unreachable host would end the run for all.
- name: Write the new root password to the members that this run does not configure
  quorum.etcd.etcd_conf:
    root_password: "{{ _etcd_authentication.root_password }}"
    files: [{path: /etc/etcd/etcd.pass, content: '@root_password@', group: etcd, mode: '0640', sensitive: true, create: false}]
  loop: "{{ _etcd_unconfigured if _etcd_parsed_root_password_previous and inventory_hostname == _etcd_speaker else [] }}"
  delegate_to: "{{ item }}"
  # The next run of the whole role writes it there.
  ignore_unreachable: true
