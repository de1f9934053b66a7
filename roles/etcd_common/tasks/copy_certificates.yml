---
- name: Copy the certificate
  quorum.etcd.etcd_cert:
    state: copied
    certificate: "{{ _etcd_copy.certificate | default(omit) }}"
    ca_certificate: "{{ _etcd_copy.ca_certificate | default(omit) }}"
    key: "{{ lookup('ansible.builtin.file', _etcd_copy.key_src) if 'certificate' in _etcd_copy else omit }}"
    certificate_src: "{{ _etcd_copy.certificate_src | default(omit) }}"
    ca_src: "{{ _etcd_copy.ca_src | default(omit) }}"
    key_src: "{{ omit if 'certificate' in _etcd_copy else _etcd_copy.key_src }}"
    link: "{{ _etcd_copy.link | default(false) }}"
    server_only: "{{ _etcd_copy.server_only | default(false) }}"
    cert_file: "{{ _etcd_copy.cert_file }}"
    key_file: "{{ _etcd_copy.key_file }}"
    ca_file: "{{ _etcd_copy.ca_file }}"
    subject_alt_names: "{{ _etcd_copy.subject_alt_names }}"
    renew_before_days: "{{ _etcd_copy.renew_before_days }}"
    replace_foreign: "{{ _etcd_copy.replace_foreign }}"
  loop: "{{ _etcd_member.copies }}"
  loop_control:
    loop_var: _etcd_copy
    label: "{{ _etcd_copy.cert_file }}"
  when: _etcd_takes_step
  register: _etcd_copied  # noqa: var-naming[no-role-prefix]
