---
- name: Sign the certificate on the controller
  quorum.etcd.etcd_cert:
    state: signed
    csr: "{{ _etcd_written.csr }}"
    source_addresses: "{{ _etcd_written.source_addresses }}"
    ca_key: "{{ lookup('ansible.builtin.file', _etcd_certificate.ca_dir ~ '/ca.key') if _etcd_member.ca_vaulted else omit }}"
  # With the inventory's names, because a host must not choose its own.
  module_defaults:
    quorum.etcd.etcd_cert: "{{ _etcd_certificate }}"
  when: _etcd_takes_step and _etcd_written.csr is truthy
  delegate_to: localhost
  connection: local
  become: false
  register: _etcd_signed  # noqa: var-naming[no-role-prefix]

- name: Install the certificate
  quorum.etcd.etcd_cert:
    state: present
    certificate: "{{ _etcd_signed.certificate | default(omit) }}"
    ca_certificate: >-
      {{ _etcd_certificate.ca_certificate
      or (_etcd_renewed.authorities[_etcd_certificate.ca_dir] | default(_etcd_authority.authorities[_etcd_certificate.ca_dir])).certificate }}
    # The host and a command that signs may have added to these.
    common_name: null
    subject_alt_names: null
  module_defaults:
    quorum.etcd.etcd_cert: "{{ _etcd_certificate }}"
  when: _etcd_takes_step and _etcd_written.needed | length > 0
  register: _etcd_certified  # noqa: var-naming[no-role-prefix]
