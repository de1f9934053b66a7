---
# A step, and no refusal of the plan, so that the steps before it are taken, and other clusters go on.
- name: Report what is left to do
  ansible.builtin.fail:
    msg: "{{ _etcd_step.refusals[inventory_hostname] | map(attribute='message') | join('; ') }}"
  when: inventory_hostname in _etcd_step.hosts
