---
# Changes in a cluster that needs its new configuration for them. In check mode it does not have that, so the plan is the prediction.
- name: Change the peer URL of the only member
  quorum.etcd.etcd_member:
    id: "{{ _etcd_info.etcd.data.member_id }}"
  when: _etcd_this.moves and not ansible_check_mode

- name: Disarm NOSPACE
  quorum.etcd.etcd_maintenance:
    endpoints: "{{ _etcd_member.endpoints }}"
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ _etcd_parsed_root_password }}"
    timeout: "{{ _etcd_parsed_timeout }}"
    disarm: [NOSPACE]
    quota: "{{ [_etcd_member.quota, 0] | max }}"
  when: _etcd_this.disarms and not ansible_check_mode

- name: Predict these changes
  ansible.builtin.debug:
    msg: "{{ 'its peer URL would change' if _etcd_this.moves else 'NOSPACE would be disarmed' }}"
  changed_when: true
  when: ansible_check_mode
