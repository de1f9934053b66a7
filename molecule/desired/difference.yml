---
# `difference` has `name`, `set` or `prepare` as in case.yml, and the `findings` of the status. It may have the `rows` that check mode has in
# its table of steps, and `proves` for the hosts after the run.
- name: The status finds it, check mode predicts a change, and one run ends both
  ansible.builtin.include_tasks: ../shared/case.yml
  loop:
    - name: "{{ difference.name }}"
      set: "{{ difference.set | default({}) }}"
      prepare: "{{ difference.prepare | default(':') }}"
      playbook: etcd-status.yml
      says: "{{ difference.findings }}"
      recap: 0
    - {name: "Check mode: {{ difference.name }}", args: [--check], says: "{{ ['changed: [', 'HOST STEP WHY'] + difference.rows | default([]) }}"}
    - {name: "The run: {{ difference.name }}", says: ["done - "], proves: "{{ difference.proves | default(':') }}"}
    - {name: "The next run: {{ difference.name }}", recap: 0}
    - {name: "The next status: {{ difference.name }}", playbook: etcd-status.yml, omits: "{{ difference.findings }}"}
  loop_control:
    loop_var: case
    label: "{{ case.name }}"
