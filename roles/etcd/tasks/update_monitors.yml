---
- name: Certify the monitoring servers
  ansible.builtin.include_role:
    name: quorum.etcd.etcd_common
    tasks_from: certify_monitor.yml
    rolespec_validate: false
  loop: "{{ _etcd_monitors.results | subelements('certificates', skip_missing=true) }}"
  loop_control:
    loop_var: _etcd_scraper
    label: "{{ _etcd_scraper.0.item }}:{{ _etcd_scraper.1.cert_file }}"

- name: Update their jobs
  quorum.etcd.etcd_monitor:
  loop: "{{ _etcd_monitors.results | select('changed') | map(attribute='item') }}"
  delegate_to: "{{ item }}"
