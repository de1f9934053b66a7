---
- name: Certify the servers
  ansible.builtin.include_tasks:
    file: ../../etcd_common/tasks/certify_monitor.yml
    apply:
      tags: [etcd_monitor_conf]
  vars:
    _etcd_on_controller: "{{ _etcd_monitor_dir | length > 0 }}"
  loop: "{{ _etcd_monitor_seen.results | subelements('certificates') }}"
  loop_control:
    loop_var: _etcd_scraper
    label: "{{ _etcd_scraper.0.item }}:{{ _etcd_scraper.1.cert_file }}"

- name: Write targets, jobs, rules and dashboard, reload the servers, and wait until the targets are up
  quorum.etcd.etcd_monitor:
    status: "{{ _etcd_jobs.path is defined }}"
  loop: "{{ _etcd_monitor_hosts }}"
  delegate_to: "{{ item }}"
  become: "{{ not _etcd_monitor_dir }}"
  register: _etcd_monitor_done

- name: Show the result
  ansible.builtin.debug:
    msg: "{{ item.report + item.missing }}"
  loop: "{{ _etcd_monitor_done.results if not ansible_check_mode else [] }}"
  loop_control:
    label: "{{ item.item }}"
