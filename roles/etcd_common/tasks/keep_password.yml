---
- name: Keep root's password beside the certificate authority
  quorum.etcd.etcd_password:
    path: "{{ _etcd_peers.generated_password.path }}"
    hosts: "{{ _etcd_peers.generated_password.hosts }}"
    password: "{{ _etcd_parsed_root_password }}"
  when: inventory_hostname in _etcd_step.hosts
  delegate_to: localhost
  connection: local
  become: false
  any_errors_fatal: true
