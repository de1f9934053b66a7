---
- name: Copy the certificate
  quorum.etcd.etcd_cert:
    state: copied
    key: "{{ lookup('ansible.builtin.file', _etcd_copy.key_src) if 'certificate' in _etcd_copy else omit }}"
  module_defaults:
    quorum.etcd.etcd_cert: "{{ _etcd_copy }}"
  loop: "{{ _etcd_member.copies }}"
  loop_control:
    loop_var: _etcd_copy
    label: "{{ _etcd_copy.cert_file }}"
  when: _etcd_takes_step
  register: _etcd_copied  # noqa: var-naming[no-role-prefix]
