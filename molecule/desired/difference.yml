---
# `difference` has `name`, `set` or `prepare` as in case.yml, and the `findings` of the status.
- name: The status finds it, check mode predicts a change, and one run ends both
  ansible.builtin.include_tasks: ../shared/case.yml
  loop:
    - "{{ difference | combine({'playbook': 'etcd-status.yml', 'says': difference.findings, 'recap': 0}) }}"
    - {name: "Check mode: {{ difference.name }}", args: [--check], says: ["changed: ["]}
    - {name: "The run: {{ difference.name }}", says: ["done - "]}
    - {name: "The next run: {{ difference.name }}", recap: 0}
    - {name: "The next status: {{ difference.name }}", playbook: etcd-status.yml, omits: "{{ difference.findings }}"}
  loop_control:
    loop_var: case
    label: "{{ case.name }}"
