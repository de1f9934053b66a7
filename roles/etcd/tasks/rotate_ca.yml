---
# After a failure, a host or an application may lack what the next step needs.
- name: Take the next step of the rotation
  quorum.etcd.etcd_cert:
    state: rotated
    ca_dirs: "{{ _etcd_step.hosts | map('extract', _etcd_inventory.hosts, ['certificate', 'ca_dir']) | unique }}"
  when: ansible_play_hosts | length == ansible_play_hosts_all | length
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
