---
# Some changes, such as a move to TLS, take several rounds, each with a plan of its own.
- name: Begin round {{ _etcd_plan.next_round.number }}
  ansible.builtin.set_fact:
    _etcd_round: "{{ _etcd_plan.next_round.number }}"
    _etcd_plain_peers: "{{ _etcd_plan.next_round.plain_peers }}"

- name: Read the inventory again
  ansible.builtin.import_tasks: ../../etcd_common/tasks/inventory.yml
  vars:
    _etcd_configures: true

- name: Inspect the cluster
  ansible.builtin.import_tasks: inspect.yml

- name: Inspect the monitoring hosts
  ansible.builtin.import_tasks: ../../etcd_common/tasks/inspect_monitors.yml

- name: Plan the round, and carry it out
  ansible.builtin.import_tasks: plan_again.yml
  vars:
    _etcd_done_before: "{{ _etcd_done }}"
    _etcd_done_of_jobs_before: "{{ _etcd_plan.summary_of_jobs }}"
