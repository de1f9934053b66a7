---
# The authority stays on the controller, and each key on its host. Role etcd_consumers also uses this file, for other hosts.
- name: Create a key and a request where needed
  quorum.etcd.etcd_cert:
    state: requested
    common_name: "{{ _etcd_certificate.common_name }}"
    subject_alt_names: "{{ _etcd_certificate.subject_alt_names }}"
    usage: "{{ _etcd_certificate.usage | default(omit) }}"
    peers: "{{ _etcd_certificate.peers }}"
    ca_certificate: "{{ _etcd_certificate.ca_certificate }}"
    ca_dir: "{{ _etcd_certificate.ca_dir }}"
    renew_before_days: "{{ _etcd_certificate.renew_before_days }}"
    validity_days: "{{ _etcd_certificate.validity_days }}"
    replace_foreign: "{{ _etcd_certificate.replace_foreign }}"
    trust_beside: "{{ _etcd_certificate.trust_beside }}"
    key_file: "{{ _etcd_certificate.key_file | default(omit) }}"
    cert_file: "{{ _etcd_certificate.cert_file | default(omit) }}"
    ca_file: "{{ _etcd_certificate.ca_file | default(omit) }}"
    owner: "{{ _etcd_certificate.owner | default(omit) }}"
    group: "{{ _etcd_certificate.group | default(omit) }}"
    create_directory: "{{ _etcd_certificate.create_directory | default(omit) }}"
  register: _etcd_request

- name: Create the certificate authority
  quorum.etcd.etcd_cert:
    state: authority
    ca_dirs: "{{ _etcd_inventory.missing_authorities }}"
    trusted: "{{ ansible_play_hosts | map('extract', hostvars) | map(attribute='_etcd_request.trusted', default=[]) | flatten }}"
  when: _etcd_inventory.missing_authorities | length > 0
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_authority

# An existing authority is left out of the options only if the run renews it. The first host does that, and the others read the result.
- name: Renew the certificate authority
  quorum.etcd.etcd_cert:
    state: authority
    ca_dirs: ["{{ _etcd_certificate.ca_dir }}"]
    ca_key: "{{ lookup('ansible.builtin.file', _etcd_certificate.ca_dir ~ '/ca.key') if _etcd_member.ca_vaulted else omit }}"
    renew_ca: true
  when: not _etcd_certificate.ca_certificate and _etcd_certificate.ca_dir not in _etcd_inventory.missing_authorities
  delegate_to: localhost
  connection: local
  become: false
  register: _etcd_renewed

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
    validity_days: "{{ _etcd_certificate.validity_days }}"
  when: _etcd_request.csr is truthy
  delegate_to: localhost
  connection: local
  become: false
  register: _etcd_signed

- name: Install the certificate
  quorum.etcd.etcd_cert:
    state: present
    usage: "{{ _etcd_certificate.usage | default(omit) }}"
    certificate: "{{ _etcd_signed.certificate | default(omit) }}"
    ca_certificate: >-
      {{ _etcd_certificate.ca_certificate
      or (_etcd_authority if _etcd_renewed is skipped else _etcd_renewed).authorities[_etcd_certificate.ca_dir].certificate }}
    replace_foreign: "{{ _etcd_certificate.replace_foreign }}"
    trust_beside: "{{ _etcd_certificate.trust_beside }}"
    key_file: "{{ _etcd_certificate.key_file | default(omit) }}"
    cert_file: "{{ _etcd_certificate.cert_file | default(omit) }}"
    ca_file: "{{ _etcd_certificate.ca_file | default(omit) }}"
    owner: "{{ _etcd_certificate.owner | default(omit) }}"
    group: "{{ _etcd_certificate.group | default(omit) }}"
  when: _etcd_request.needed | length > 0
  register: _etcd_certified
