---
# Before members leave, so that no application is left with members that do not exist. Role etcd_remove ends the run for all hosts if
# something fails here.
- name: Plan the endpoints
  ansible.builtin.import_tasks: plan.yml
  vars:
    _etcd_consumers_observed: _etcd_asked

- name: Inspect the consumers
  ansible.builtin.import_tasks: inspect.yml

- name: Plan the updates
  ansible.builtin.import_tasks: plan.yml
  vars: &leaving
    _etcd_consumers_observed: _etcd_asked
    _etcd_consumers_leaving: "{{ _etcd_remove_plan.leaving }}"

- name: Create or change their users and roles
  ansible.builtin.include_tasks:
    file: ../../etcd_common/tasks/update_users.yml
    apply:
      delegate_to: "{{ _etcd_consumers_delegate }}"
  vars:
    _etcd_client: "{{ _etcd_inventory.hosts[_etcd_consumers_delegate | default(inventory_hostname, true)].client }}"
  when: inventory_hostname == _etcd_first and _etcd_consumers_delegate | length > 0 and not ansible_check_mode

- name: Update the consumers
  ansible.builtin.import_tasks: update.yml

- name: Keep an endpoint for each application
  ansible.builtin.import_tasks: wait.yml
  vars: *leaving
