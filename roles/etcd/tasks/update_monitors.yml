---
- name: Certify the monitoring servers
  ansible.builtin.include_tasks: ../../etcd_common/tasks/certify_monitor.yml
  loop: "{{ _etcd_monitors.results | subelements('certificates', skip_missing=true) }}"
  loop_control:
    loop_var: _etcd_scraper
    label: "{{ _etcd_scraper.0.item }}:{{ _etcd_scraper.1.cert_file }}"

- name: Write their targets, jobs and rules
  quorum.etcd.etcd_monitor:
    clusters: "{{ _etcd_inventory.monitoring.clusters }}"
    targets: "{{ _etcd_inventory.targets }}"
    targets_dir: "{{ _etcd_parsed_targets_dir }}"
    foreign_files: "{{ _etcd_foreign_files }}"
    timeout: "{{ _etcd_parsed_timeout }}"
    create: false
  loop: "{{ _etcd_monitors.results | select('changed') | map(attribute='item') }}"
  delegate_to: "{{ item }}"

- name: Show the result on the monitoring hosts
  ansible.builtin.debug:
    msg: done - update {{ item.changes | join(', ') or 'its servers' }} ({{ item.item }})
  loop: "{{ _etcd_monitors.results | select('changed') }}"
  loop_control:
    label: "{{ item.item }}"
