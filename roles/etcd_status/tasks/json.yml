---
# Each report writes the file again with all results so far, because a later task may fail the run.
- name: Write the results as JSON
  ansible.builtin.copy:
    content: "{{ _etcd_status_results | to_nice_json }}\n"
    dest: "{{ _etcd_parsed_status_json }}"
    mode: '0644'
  vars:
    _etcd_status_results:
      status: "{{ _etcd_status_plan.status | default({}) }}"
      perf: "{{ _etcd_status_perf_plan.perf | default({}) }}"
      usage: "{{ _etcd_status_usage_plan.usage | default({}) }}"
    # The default is in the user's home, which may be read-only, as in a container.
    ansible_remote_tmp: "{{ lookup('ansible.builtin.config', 'ANSIBLE_HOME') }}/tmp"
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  when: _etcd_parsed_status_json is truthy
