---
- name: Inspect the host and its scheduled jobs
  quorum.etcd.etcd_info:
    cluster: false
    jobs: "{{ _etcd_member.jobs }}"
    read: {as_json: {credentials: _etcd_credentials, receivers: _etcd_receivers}}
  module_defaults:
    quorum.etcd.etcd_info: "{{ _etcd_info_options }}"
  register: _etcd_jobs_observed  # noqa: var-naming[no-role-prefix]
