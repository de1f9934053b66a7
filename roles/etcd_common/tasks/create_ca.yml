---
- name: Create the certificate authority
  quorum.etcd.etcd_cert:
    state: authority
    ca_dirs: "{{ _etcd_inventory.missing_authorities }}"
    claims: "{{ _etcd_inventory.claims }}"
    trusted: "{{ ansible_play_hosts | map('extract', hostvars) | map(attribute='_etcd_written.trusted', default=[]) | flatten }}"
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_authority  # noqa: var-naming[no-role-prefix]
