---
- name: Certify the member
  ansible.builtin.include_tasks:
    file: certify.yml
    apply:
      tags: [etcd_config, etcd_cert, etcd_cert_issue, etcd_cert_copy]
  when: _etcd_this.certifies
  tags: [etcd_config, etcd_cert, etcd_cert_issue, etcd_cert_copy]

# Only now, because a member that restarts with it has no connection to members with older certificates.
- name: Restrict the peer port to members
  ansible.builtin.include_tasks:
    file: configure.yml
    apply:
      tags: [etcd_config, etcd_conf]
  when: _etcd_this.restriction.awaits | length > 0 and not ansible_check_mode
  tags: [etcd_config, etcd_conf]

# Skipped if the member serves as configured, and no file was written since then.
- name: Launch the member
  ansible.builtin.include_tasks:
    file: launch.yml
    apply:
      tags: [etcd_launch]
  when: >-
    not _etcd_this.starts_late and (not _etcd_this.settled or (_etcd_conf | default({})).changed | default(false)
    or (_etcd_request | default({})).needed | default([]) | length > 0)
  tags: [etcd_launch]

# After all other members serve.
- name: Join the running cluster
  ansible.builtin.include_tasks:
    file: join.yml
    apply:
      tags: [etcd_member]
  when: (_etcd_plan.join_waves + _etcd_plan.neighbours) | length > 0
  tags: [etcd_member]

- name: Register the member with monitoring
  ansible.builtin.import_tasks: register.yml
  tags: [etcd_register, register, add_metrics]
