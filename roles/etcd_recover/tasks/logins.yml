---
- name: Repair the logins
  quorum.etcd.etcd_auth:
    endpoints: "{{ _etcd_member.endpoints }}"
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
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
  when: _etcd_recover_this.repairs_logins
  # The next pass reports what is left, and makes the other repairs.
  ignore_errors: true
  register: _etcd_recover_logins

- name: Reset the password of root
  when: _etcd_recover_this.resets_password
  any_errors_fatal: true
  block:
    # Without a login, it cannot check the other members. The plan has done that.
    - name: Stop the member
      quorum.etcd.etcd_service:
        state: stopped
        force: true

    - name: Set the password of root with a temporary certificate
      quorum.etcd.etcd_service:
        state: password_reset
        binary: "{{ _etcd_parsed_binary }}"

  always:
    - name: Start the member again
      quorum.etcd.etcd_service:
        state: started

- name: Write the new root password
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: write_password.yml
    rolespec_validate: false
    public: false
  when: _etcd_recover_this.resets_password
