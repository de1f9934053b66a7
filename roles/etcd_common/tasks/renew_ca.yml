---
# The first host renews it, and the others read the result.
- name: Renew the certificate authority
  quorum.etcd.etcd_cert:
    state: authority
    ca_dirs: ["{{ _etcd_certificate.ca_dir }}"]
    ca_key: "{{ lookup('ansible.builtin.file', _etcd_certificate.ca_dir ~ '/ca.key') if _etcd_member.ca_vaulted else omit }}"
    renew_ca: true
  delegate_to: localhost
  connection: local
  become: false
  when: _etcd_takes_step
  register: _etcd_renewed  # noqa: var-naming[no-role-prefix]
