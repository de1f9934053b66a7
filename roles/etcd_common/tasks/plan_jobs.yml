---
# For the role of a job. All hosts are checked before any is changed.
- name: Inspect the host and its scheduled jobs
  quorum.etcd.etcd_info:
    binary: "{{ _etcd_member.binary }}"
    endpoints: "{{ _etcd_member.endpoints }}"
    data_dir: "{{ _etcd_member.data_dir }}"
    wal_dir: "{{ _etcd_member.wal_dir }}"
    cluster: false
    ca_cert: "{{ _etcd_member.ca_cert }}"
    client_cert: "{{ _etcd_member.client_cert }}"
    client_key: "{{ _etcd_member.client_key }}"
    jobs: "{{ _etcd_member.jobs }}"
    read: {as_json: {credentials: _etcd_credentials}}
  register: _etcd_jobs_observed  # noqa: var-naming[no-role-prefix]

- name: Plan the jobs, and refuse those that could only fail
  quorum.etcd.etcd_plan:
    state: jobs
    clusters: "{{ _etcd_inventory.clusters }}"
    read: {observed: _etcd_jobs_observed}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_jobs_plan  # noqa: var-naming[no-role-prefix]
