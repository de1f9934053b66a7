---
- name: Sign the certificate on the controller
  quorum.etcd.etcd_cert:
    state: signed
    ca_dir: "{{ _etcd_certificate.ca_dir }}"
    csr: "{{ _etcd_request.csr }}"
    common_name: "{{ _etcd_certificate.common_name }}"
    # The inventory's names, because a host must not choose its own.
    subject_alt_names: "{{ _etcd_certificate.subject_alt_names }}"
    source_addresses: "{{ _etcd_request.source_addresses }}"
    usage: "{{ _etcd_certificate.usage | default(omit) }}"
    peers: "{{ _etcd_certificate.peers }}"
    ca_key: "{{ lookup('ansible.builtin.file', _etcd_certificate.ca_dir ~ '/ca.key') if _etcd_member.ca_vaulted else omit }}"
    sign_command: "{{ _etcd_certificate.sign_command | default(omit) }}"
    validity_days: "{{ _etcd_certificate.validity_days }}"
  when: _etcd_takes_step and _etcd_request.csr is truthy
  delegate_to: localhost
  connection: local
  become: false
  register: _etcd_signed  # noqa: var-naming[no-role-prefix]

- name: Install the certificate
  quorum.etcd.etcd_cert:
    state: present
    usage: "{{ _etcd_certificate.usage | default(omit) }}"
    certificate: "{{ _etcd_signed.certificate | default(omit) }}"
    ca_certificate: >-
      {{ _etcd_certificate.ca_certificate
      or (_etcd_renewed.authorities[_etcd_certificate.ca_dir] | default(_etcd_authority.authorities[_etcd_certificate.ca_dir])).certificate }}
    replace_foreign: "{{ _etcd_certificate.replace_foreign }}"
    trust_beside: "{{ _etcd_certificate.trust_beside }}"
    key_file: "{{ _etcd_certificate.key_file | default(omit) }}"
    cert_file: "{{ _etcd_certificate.cert_file | default(omit) }}"
    ca_file: "{{ _etcd_certificate.ca_file | default(omit) }}"
    owner: "{{ _etcd_certificate.owner | default(omit) }}"
    group: "{{ _etcd_certificate.group | default(omit) }}"
  when: _etcd_takes_step and _etcd_request.needed | length > 0
  register: _etcd_certified  # noqa: var-naming[no-role-prefix]
