---
# Before members restart with other client URLs. Applications get the new ones only at the end of the run.
- name: Query the cluster
  ansible.builtin.import_tasks: query.yml

- name: Plan the endpoints
  ansible.builtin.import_tasks: plan.yml

- name: Refuse if the cluster serves, and its endpoints are unknown
  ansible.builtin.fail:
    msg: >-
      the members of cluster {{ _etcd_parsed_cluster }} would stop listening on {{ _etcd_ending_urls | join(', ') }}, and it cannot be queried for
      the endpoints that remain ({{ error.reason }}); no member was changed.
      {{ 'If that password is meant to be a new one, change it first with ./etcd.yml -l '
      ~ _etcd_parsed_cluster ~ ' -t etcd_auth,' if error.kind == 'auth' else 'Correct that,' }} and run the same command again; to continue
      anyway: -e etcd_force=in_use
  vars:
    error: "{{ _etcd_consumers_cluster.etcd.cluster_error or {} }}"
  when: >-
    inventory_hostname == _etcd_first and 'in_use' not in _etcd_member.forced and error | length > 0
    and (error.kind == 'auth' or _etcd_consumers_cluster.etcd.serving)
  any_errors_fatal: true

# A cluster that does not serve has no clients to lose.
- name: Keep an endpoint for each application
  ansible.builtin.import_tasks: wait.yml
  vars:
    _etcd_consumers_remaining: "{{ _etcd_consumers_plan.serving | reject('in', _etcd_ending_urls) }}"
    _etcd_consumers_advice: >-
      no member was changed. The members of cluster {{ _etcd_parsed_cluster }} would stop listening on {{ _etcd_ending_urls | join(', ') }}:
      {{ 'correct that, and run the same command again' if _etcd_consumers_remaining | length > 0
      else 'change one member first, with ./etcd.yml -l ' ~ inventory_hostname ~ ', and then run the same command again'
      if _etcd_consumers_plan.serving | length > 1
      else 'add a second member with the new port first, or stop the applications during the change' }}
  when: inventory_hostname == _etcd_first and _etcd_consumers_plan.serving | length > 0
