---
# Inspect, plan, act. A run without changes ends with the plan. Only with monitoring hosts and applications, whose files the plan does not
# know, it goes on.
- name: An etcd cluster
  module_defaults:
    quorum.etcd.etcd_auth: &connection
      # ansible-core 2.17 renders these defaults before the first task has read the inventory.
      # The first endpoint is the member's own. Until it restarts, it listens where it was started.
      endpoints: "{{ (_etcd_member | default({})).endpoints | default([]) + ((_etcd_info | default({})).etcd | default({})).client_urls | default([]) }}"
      ca_cert: /etc/etcd/ca.crt
      client_cert: /etc/etcd/server.crt
      client_key: /etc/etcd/server.key
      login_user: root
      login_password: "{{ _etcd_parsed_root_password }}"
      timeout: "{{ _etcd_parsed_timeout }}"
    quorum.etcd.etcd_member:
      <<: *connection
      name: "{{ (_etcd_member | default({})).name | default('') }}"
      peer_urls: ["{{ (_etcd_member | default({})).peer_url | default('') }}"]
      names: "{{ (_etcd_peers | default({})).names | default({}) }}"
      learner: "{{ _etcd_parsed_learner }}"
    quorum.etcd.etcd_data:
      data_dir: "{{ _etcd_parsed_data }}"
    # Without expressions, because each takes time on every host: it reads the variables itself.
    quorum.etcd.etcd_info:
      ca_cert: /etc/etcd/ca.crt
      client_cert: /etc/etcd/server.crt
      client_key: /etc/etcd/server.key
      login_user: root
    quorum.etcd.etcd_service:
      <<: *connection
      data_dir: "{{ _etcd_parsed_data }}"
      wal_dir: "{{ (_etcd_member | default({})).wal_dir | default(_etcd_parsed_data ~ '/member/wal') }}"
      host: "{{ inventory_hostname }}"
      force: "{{ 'restart' in (_etcd_member | default({})).forced | default([]) }}"
  block:
    - name: Preflight
      ansible.builtin.import_tasks: preflight.yml
      tags: [always, etcd_assert]

    - name: Remove the existing instance
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_remove
        rolespec_validate: false
        apply:
          tags: [etcd_clean, etcd_purge]
      when: _etcd_inventory.steps.clean
      tags: [never, etcd_clean, etcd_purge]

    # Each of the tasks below takes time on every host, even when it is skipped. Only for our own playbook, because the play ends here.
    # Not after a host has failed, because the run would then end without an error.
    - name: End a run without changes
      ansible.builtin.meta: end_batch
      when: >-
        _etcd_alone | default(false) and ansible_play_hosts | length == ansible_play_hosts_all | length
        and not (_etcd_plan.acts or groups.infra is defined or _etcd_inventory.consumers | length > 0)
      # With those of act.yml, because --list-tags does not follow includes. A run that skips one of them only ends a few tasks later.
      tags:
        - always
        - add_metrics
        - etcd_auth
        - etcd_cert
        - etcd_cert_copy
        - etcd_cert_issue
        - etcd_conf
        - etcd_config
        - etcd_dir
        - etcd_env
        - etcd_install
        - etcd_launch
        - etcd_member
        - etcd_register
        - register

    - name: Carry out the plan
      ansible.builtin.include_tasks: act.yml
      when: _etcd_plan.acts or groups.infra is defined
      tags: [always]

    # After all members serve.
    - name: Refresh the applications that use the cluster
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_consumers
        tasks_from: refresh.yml
        rolespec_validate: false
        apply:
          tags: [etcd_consumers]
      when: _etcd_inventory.consumers[_etcd_parsed_cluster] is defined
      tags: [etcd_consumers]
