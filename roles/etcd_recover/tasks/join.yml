---
# Role etcd inspects only the joining hosts.
- name: Inspect the cluster again
  quorum.etcd.etcd_info:
  when: _etcd_info.etcd is defined
  register: _etcd_info  # noqa: var-naming[no-role-prefix]

- name: Let it join the existing cluster
  ansible.builtin.set_fact:
    etcd_init: existing  # noqa: var-naming[no-role-prefix]
  when: inventory_hostname in _etcd_step.hosts

- name: Create the member
  ansible.builtin.include_role:
    name: quorum.etcd.etcd
    rolespec_validate: false
  vars:
    # Only this host's variables say that it joins, not those of the play.
    _etcd_play: []
    _etcd_summarizes: false
    _etcd_repairs: true
  when: inventory_hostname in _etcd_step.hosts
