---
- name: Predict a change that needs the new configuration
  ansible.builtin.debug:
    msg: its peer URL would change, or NOSPACE would be disarmed, as the plan above says
  changed_when: true
  when: inventory_hostname in _etcd_step.hosts
