---
- name: Query the cluster
  ansible.builtin.import_tasks: query.yml

# Then another one has become the first.
- name: Query it from another member if that host cannot be reached
  ansible.builtin.include_tasks: query.yml
  when: inventory_hostname == _etcd_first and _etcd_consumers_cluster is skipped

- name: Plan the endpoints
  ansible.builtin.import_tasks: plan.yml

# First, because the files get the names of the users.
- name: Create or change their users and roles
  ansible.builtin.include_tasks:
    file: ../../etcd_common/tasks/update_users.yml
    apply:
      tags: [etcd_auth, etcd_consumers]
  # The tag etcd_auth alone makes no plan.
  when: inventory_hostname == _etcd_first and _etcd_consumers_plan.creates_users | default(not ansible_check_mode)
  tags: [etcd_auth, etcd_consumers]

- name: Inspect the consumers
  ansible.builtin.import_tasks: inspect.yml

- name: Plan the updates
  ansible.builtin.import_tasks: plan.yml

- name: Update the consumers
  ansible.builtin.import_tasks: update.yml

# Only after the host that has inspected them has not failed.
- name: Delete the users of old passwords
  quorum.etcd.etcd_auth:
    root_password: "{{ _etcd_authentication.root_password }}"
    users: "{{ _etcd_authentication.users }}"
    roles: "{{ _etcd_authentication.roles }}"
    consumers: "{{ _etcd_authentication.consumers | rejectattr('name', 'in', _etcd_consumers_plan.behind) | list }}"
    numbered_users: true
    retire: true
  when:
    - inventory_hostname == _etcd_first and _etcd_consumers_plan.deletes_users | default(false)
    - _etcd_consumers_cluster is not skipped
  tags: [etcd_auth, etcd_consumers]

# Later plays on these hosts can use them.
- name: Tell the hosts of applications what other roles may want to know
  ansible.builtin.set_fact:
    etcd_consumers_endpoints: "{{ _etcd_consumers_plan.endpoints }}"
    etcd_consumers_changed: "{{ item in _etcd_consumers_plan.due | map(attribute='item.host') }}"
  loop: "{{ _etcd_consumers_own.hosts | map(attribute='host') | unique if inventory_hostname == _etcd_first else [] }}"
  delegate_to: "{{ item }}"
  delegate_facts: true

- name: Report applications that were left out
  ansible.builtin.fail:
    msg: "{{ _etcd_consumers_plan.remains | join('; ') }}"
  when: inventory_hostname == _etcd_first and _etcd_consumers_plan.remains | length > 0
