---
# Before members leave, so that no application is left with members that do not exist. Role etcd_remove ends the run for all hosts if
# something fails here.
- name: Plan the endpoints
  ansible.builtin.import_tasks: plan.yml
  vars: &remaining
    _etcd_consumers_observed: _etcd_asked

- name: Inspect the consumers
  ansible.builtin.import_tasks: inspect.yml

- name: Plan the updates
  ansible.builtin.import_tasks: plan.yml
  vars: *remaining

# Applications on hosts that leave go with them.
- name: Refuse if an application may know only the leaving members
  ansible.builtin.fail:
    msg: >-
      the applications on {{ left | unique | join(', ') }} could not be told that members of cluster {{ _etcd_parsed_cluster }} leave, for the reasons
      above, and may know no others; no member was removed. Correct that, and run the same command again; to remove the members anyway:
      -e etcd_force=unreachable
  vars:
    left: "{{ _etcd_consumers_plan.missed | difference(ansible_play_hosts_all) }}"
  when: inventory_hostname == _etcd_first and left | length > 0 and 'unreachable' not in _etcd_member.forced

- name: Create or change their users and roles
  ansible.builtin.include_role:
    name: quorum.etcd.etcd_common
    tasks_from: update_users.yml
    rolespec_validate: false
    apply:
      delegate_to: "{{ _etcd_consumers_delegate }}"
  when: inventory_hostname == _etcd_first and _etcd_consumers_delegate | length > 0 and not ansible_check_mode

# Only of clusters that lose members in this run: the others have no member to create users with.
- name: Update the consumers
  ansible.builtin.import_tasks: update.yml
  when: _etcd_consumers_delegate | length > 0

- name: Keep an endpoint for each application
  ansible.builtin.import_tasks: wait.yml
  vars:
    _etcd_consumers_remaining: >-
      {{ _etcd_consumers_plan.endpoints | select('in', _etcd_consumers_plan.serving) | default(_etcd_consumers_plan.endpoints, true) }}
    _etcd_consumers_skipped: "{{ _etcd_consumers_plan.missed }}"
    _etcd_consumers_advice: no member was removed. Correct that, and run the same command again
  when: _etcd_consumers_delegate | length > 0
