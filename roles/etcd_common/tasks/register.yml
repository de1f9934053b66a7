---
# Monitoring hosts follow their clusters through changes of members, renewals, a new CA and a move to TLS.
- name: Certify the monitoring servers
  ansible.builtin.include_tasks:
    file: ../../etcd_common/tasks/certify.yml
    apply:
      delegate_to: "{{ _etcd_scraper.0.host }}"
      become: "{{ not _etcd_scraper.0.dir }}"
  vars:
    _etcd_certificate: "{{ _etcd_scraper.1 }}"
  loop: "{{ _etcd_plan.monitors | subelements('certificates') if inventory_hostname == ansible_play_batch[0] else [] }}"
  loop_control:
    loop_var: _etcd_scraper
    label: "{{ _etcd_scraper.0.host }}:{{ _etcd_scraper.1.cert_file }}"

- name: Write targets, jobs, rules and dashboard, reload the servers, and wait until the targets are up
  quorum.etcd.etcd_monitor:
    dir: "{{ item.dir }}"
    status: "{{ _etcd_sets_up_monitors is defined and _etcd_jobs.path is defined }}"
  module_defaults:
    quorum.etcd.etcd_monitor: "{{ _etcd_monitor_options }}"
  loop: "{{ _etcd_plan.monitors if inventory_hostname == ansible_play_batch[0] else [] }}"
  loop_control:
    label: "{{ item.host }}"
  delegate_to: "{{ item.host }}"
  become: "{{ not item.dir }}"
  register: _etcd_registered  # noqa: var-naming[no-role-prefix]

- name: Show what the servers watch
  ansible.builtin.debug:
    msg: "{{ item.report + item.missing }}"
  loop: "{{ _etcd_registered.results | selectattr('report') }}"
  loop_control:
    label: "{{ item.item.host }}"
