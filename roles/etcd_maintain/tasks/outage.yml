---
- name: Save a snapshot before the cluster stops
  quorum.etcd.etcd_snapshot:
    dir: "{{ _etcd_parsed_backup_dir }}"
    prefix: "stop-{{ _etcd_parsed_cluster }}"
    endpoints: "{{ _etcd_member.endpoints }}"
    login_password: "{{ _etcd_parsed_root_password }}"
  when: _etcd_maintain_plan.hosts[inventory_hostname].saves
  any_errors_fatal: true

# All together, because the last ones have no quorum.
- name: Stop etcd until it is started, or the host boots
  quorum.etcd.etcd_service:
    state: stopped
    kill: true
    force: true
  when: _etcd_maintain_plan.hosts[inventory_hostname].stops

- name: Start etcd
  quorum.etcd.etcd_service:
    state: started
    wait: false
  when: _etcd_maintain_plan.hosts[inventory_hostname].starts

- name: Wait until the member serves
  quorum.etcd.etcd_service:
    state: started
  when: _etcd_maintain_plan.hosts[inventory_hostname].starts and not ansible_check_mode
