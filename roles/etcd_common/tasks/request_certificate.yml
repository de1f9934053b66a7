---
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
  when: _etcd_takes_step
  register: _etcd_request  # noqa: var-naming[no-role-prefix]
