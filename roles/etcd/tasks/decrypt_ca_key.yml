---
- name: Decrypt the certificate authority's key
  quorum.etcd.etcd_cert:
    state: signed
    ca_key: "{{ lookup('ansible.builtin.file', _etcd_member.certificate.ca_dir ~ '/ca.key') }}"
  module_defaults:
    quorum.etcd.etcd_cert: "{{ _etcd_certificate }}"
  # Without a request, this only reads the authority.
  check_mode: true
  changed_when: false
  when: inventory_hostname in _etcd_step.hosts
  delegate_to: localhost
  connection: local
  become: false
  any_errors_fatal: true
