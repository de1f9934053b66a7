---
- name: Install, update or remove the scheduled jobs
  quorum.etcd.etcd_jobs:
    jobs: "{{ _etcd_member.jobs }}"
    inherited: "{{ _etcd_inherited | default({}) }}"
    root_password: "{{ _etcd_parsed_root_password }}"
    read: {as_json: {credentials: _etcd_credentials, receivers: _etcd_receivers}}
  when: inventory_hostname in _etcd_step.hosts
  register: _etcd_jobs  # noqa: var-naming[no-role-prefix]
