---
# Only now, because a member that restarts with it has no connection to members with older certificates.
- name: Restrict the peer port to members
  quorum.etcd.etcd_conf:
  module_defaults:
    quorum.etcd.etcd_conf: "{{ _etcd_this.restricted }}"
  when:
    - inventory_hostname in _etcd_step.hosts
    # A host may have failed, or kept its certificate until it trusts a new CA.
    - _etcd_this.restriction.awaits | map('extract', hostvars) | map(attribute='_etcd_certified.certificate.subject_alt_names', default=[])
      | reject('contains', _etcd_this.restriction.name) | list | length == 0
