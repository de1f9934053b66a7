---
- name: Predict the join
  ansible.builtin.debug:
    msg: "{{ inventory_hostname }} would join cluster {{ _etcd_parsed_cluster }} again, as a learner first"
  when: inventory_hostname in _etcd_step.hosts
  changed_when: true
