---
# Each step has its own file and tag. safeguard.yml checks what is safe.
- name: Read the inventory
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: true
  vars:
    _etcd_removes: true
  tags: [always, etcd_safeguard]

# ansible-core 2.17 renders all defaults for each task, so they only use variables that are known at the start.
- name: Remove etcd members
  module_defaults:
    quorum.etcd.etcd_info: &member
      endpoints: "{{ _etcd_member.endpoints }}"
      ca_cert: &ca_cert /etc/etcd/ca.crt
      client_cert: &client_cert /etc/etcd/server.crt
      client_key: &client_key /etc/etcd/server.key
      login_user: &login_user root
      login_password: "{{ _etcd_parsed_root_password }}"
      timeout: &timeout "{{ _etcd_parsed_timeout }}"
      data_dir: &data_dir "{{ _etcd_parsed_data }}"
      wal_dir: "{{ _etcd_member.wal_dir }}"
    quorum.etcd.etcd_service:
      <<: *member
      host: "{{ inventory_hostname }}"
      state: stopped
      enabled: false
    quorum.etcd.etcd_data:
      data_dir: *data_dir
    # These run on another host than the one to remove.
    quorum.etcd.etcd_member:
      <<: &elsewhere
        ca_cert: *ca_cert
        client_cert: *client_cert
        client_key: *client_key
        login_user: *login_user
      timeout: *timeout
    quorum.etcd.etcd_auth:
      <<: *elsewhere
      endpoints: "{{ _etcd_member.endpoints }}"
      login_password: "{{ _etcd_parsed_root_password }}"
      timeout: *timeout
    # A large cluster takes long to save. A member that stops answering is noticed sooner.
    quorum.etcd.etcd_snapshot:
      <<: *elsewhere
      timeout: "{{ [_etcd_parsed_timeout | int, 3600] | max }}"
  block:
    - name: Check what is safe
      ansible.builtin.import_tasks: safeguard.yml
      tags: [always, etcd_safeguard]

    - name: Pause before the first change
      ansible.builtin.pause:
        seconds: 3
      when: not ansible_check_mode
      tags: [etcd_pause]

    # A loop on one host, because with run_once an unreachable host would end the run for all.
    - name: Remove the members' scrape targets
      quorum.etcd.etcd_conf:
        files: "{{ _etcd_remove_plan.targets }}"
      loop: "{{ _etcd_remove_this.monitors }}"
      delegate_to: "{{ item }}"
      # A monitoring host may be down for a while, and the removal does not wait for it.
      ignore_unreachable: true
      tags: [etcd_deregister, deregister, rm_metrics]

    - name: Take a last snapshot
      ansible.builtin.import_tasks: snapshot.yml
      tags: [always, etcd_snapshot]

    - name: Take the members out of the files of applications
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_consumers
        tasks_from: leave.yml
        rolespec_validate: false
        apply:
          any_errors_fatal: true
          tags: [etcd_leave]
      when: _etcd_inventory.consumers[_etcd_parsed_cluster] is defined and _etcd_remove_plan.leaving | length > 0
      tags: [etcd_leave]

    # If it does not serve again, no member has left yet. It can leave in the next run, as a member that is down.
    - name: Restart the last one that leaves, so that its clients look for the remaining members
      quorum.etcd.etcd_service:
        state: restarted
        restart_when: always
        enabled: true
      when: _etcd_remove_this.restarts
      any_errors_fatal: true
      tags: [etcd_leave]

    - name: Leave the cluster
      ansible.builtin.import_tasks: leave.yml
      tags: [etcd_leave]

    - name: Stop and disable etcd
      quorum.etcd.etcd_service:
        kill: "{{ _etcd_remove_this.gone }}"
        force: "{{ _etcd_remove_this.forced }}"
      when: _etcd_remove_this.reachable
      register: _etcd_remove_stopped
      tags: [etcd_svc, etcd_stop]

    - name: Clean up the host
      ansible.builtin.import_tasks: data.yml
      tags: [etcd_data]

    - name: Remove the packages
      ansible.builtin.package:
        # The default also stands for the names in other distributions.
        name: "{{ _etcd_parsed_packages + (['etcd', 'etcdctl', 'etcdutl'] if _etcd_parsed_packages == ['etcd-server', 'etcd-client'] else []) }}"
        state: absent
      when: _etcd_remove_this.removes_packages
      tags: [etcd_pkg]
