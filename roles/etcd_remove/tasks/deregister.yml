---
# A loop on one host, because with run_once an unreachable host would end the run for all.
- name: Remove the members' scrape targets
  quorum.etcd.etcd_conf:
    files: "{{ _etcd_remove_plan.targets }}"
    foreign_files: keep
  loop: "{{ _etcd_remove_this.monitors }}"
  delegate_to: "{{ item }}"
  # A monitoring host may be down for a while, and the removal does not wait for it.
  ignore_unreachable: true
  tags: [etcd_deregister, deregister, rm_metrics]
