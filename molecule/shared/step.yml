---
# A step of a journey: the case `step`, and the audit if its run is green. If `last_step` names another one, only the changes are audited.
- name: Run the case
  ansible.builtin.import_tasks: case.yml
  vars:
    case: "{{ step }}"
    audit: "{{ 'all' if step.name == last_step | default(step.name) else 'changes' }}"
