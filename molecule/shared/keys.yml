---
# A user's play that sets keys on a member, and reads them on the controller. `files` has the certificates of that member.
- name: Set and read keys
  hosts: etcd[0]
  gather_facts: false
  become: true
  vars:
    password: "{{ etcd_root_password }}"
    # The first endpoint does not answer.
    endpoints: "https://{{ inventory_hostname }}:1,https://{{ inventory_hostname }}:2379"
    common: {endpoints: "{{ endpoints }}", ca_cert: "{{ files }}/ca.crt"}
    ours: "{{ common | combine({'client_cert': files ~ '/server.crt', 'client_key': files ~ '/server.key', 'login_user': 'root:' ~ password}) }}"
    theirs: "{{ common | combine({'cert_cert': files ~ '/server.crt', 'cert_key': files ~ '/server.key', 'user': 'root', 'password': password}) }}"
    template: !unsafe "{{ 6 * 7 }}"
  module_defaults:
    group/quorum.etcd.etcd:
      ca_cert: /etc/etcd/ca.crt
      client_cert: /etc/etcd/server.crt
      client_key: /etc/etcd/server.key
      login_user: root
      login_password: "{{ password }}"
  tasks:
    - name: Set them
      quorum.etcd.etcd_kv:
        prefix: /play/
        keys: {template: "{{ template }}", empty: '', url: "root:{{ password }}@db"}

    - name: Read them
      ansible.builtin.set_fact:
        each: "{{ query('quorum.etcd.etcd_kv', '/play/template', '/play/url', '/play/none', default='other', **ours) }}"
        whole: "{{ lookup('quorum.etcd.etcd_kv', '/play/', prefix=true, **ours) }}"
        pairs: "{{ query('quorum.etcd.etcd3', '/play/empty', '/play/none', '/play/template', **theirs) }}"

    - name: Read a missing key
      ansible.builtin.debug:
        msg: "{{ lookup('quorum.etcd.etcd_kv', '/play/none', **ours) }}"
      ignore_errors: true  # The last task checks the failure.
      register: missing

    - name: Read with a wrong password
      ansible.builtin.debug:
        msg: "{{ lookup('quorum.etcd.etcd_kv', '/play/none', default=1, **dict(ours, login_user='root:wrong')) }}"
      ignore_errors: true  # The last task checks the failure.
      register: rejected

    - name: Read with a password in the URL
      ansible.builtin.debug:
        msg: "{{ lookup('quorum.etcd.etcd_kv', '/play/none', **dict(ours, endpoints='https://root:' ~ password ~ '@127.0.0.1:1')) }}"
      ignore_errors: true  # The last task checks the failure.
      register: embedded

    - name: Read with a password before the host
      ansible.builtin.debug:
        msg: "{{ lookup('quorum.etcd.etcd3', '/play/none', endpoints='root:' ~ password ~ '@127.0.0.1:1') }}"
      ignore_errors: true  # The last task checks the failure.
      register: prefixed

    - name: Read the key of an empty variable
      ansible.builtin.debug:
        msg: "{{ lookup('quorum.etcd.etcd_kv', none, default=1, **ours) }}"
      ignore_errors: true  # The last task checks the failure.
      register: nameless

    - name: Read with the password in the name, as etcdctl has it
      quorum.etcd.etcd_kv:
        key: /play/empty
        state: read
        login_user: root:{{ password }}
        login_password: ''

    - name: Read without the CA
      ansible.builtin.debug:
        msg: "{{ lookup('quorum.etcd.etcd3', '/play/none', endpoints=endpoints) }}"
      ignore_errors: true  # The last task checks the failure.
      register: unverified

    - name: Delete the keys of an empty variable
      quorum.etcd.etcd_kv:
        prefix: /play/
        keys:
        state: absent
      ignore_errors: true  # The last task checks the failure.
      register: unnamed

    - name: Delete them, at first with the safeguard
      quorum.etcd.etcd_kv:
        prefix: /play/
        state: absent
      vars:
        etcd_safeguard: "{{ item }}"
      loop: [true, false]
      ignore_errors: true  # The last task checks the failure.
      register: deleting

    - name: Check the results
      ansible.builtin.assert:
        that:
          - each == [template, 'root:' ~ password ~ '@db', 'other']
          - whole | length == 3 and whole['/play/template'] | length == 11
          - "pairs == [{'key': '/play/empty', 'value': ''}, {'key': '/play/template', 'value': template}]"
          - deleting.results[0].refusals[0].code == 'prefix_safeguard'
          - deleting.results[1].deleted | length == 3
          - unnamed is failed and 'keys is null' in unnamed.msg
          - missing is failed and 'etcd has no key /play/none' in missing.msg
          - rejected is failed and 'login_password' in rejected.msg
          - unverified is failed and 'set ca_cert' in unverified.msg
          - embedded is failed and 'has a login in its URL' in embedded.msg and password not in embedded.msg
          - prefixed is failed and 'has a login in its URL' in prefixed.msg and password not in prefixed.msg
          - nameless is failed and 'the name of a key is null' in nameless.msg
