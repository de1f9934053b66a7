---
# A step of a journey: a case, and the audit if its run is green. `step` has the keys of case.yml, and
#
#   predicted  whether check mode runs first, and has to predict the changes
#   writer     a list of one host, with whose certificate a client writes meanwhile; no write may fail or be lost
#   connects   the options with which that client connects instead
#   pending    whether the run leaves changes to the next one by design, as -t etcd_conf does
#   unscheduled  the jobs that the inventory names, and that the run leaves to etcd.yml: backup, drill, recorder, defrag, metrics
#   foreign    whether another installer has set up the members, and they have not been taken over
#   unaudited  why there is nothing to audit after this green run
- name: Start the writes
  ansible.builtin.include_tasks: writer_start.yml
  vars:
    writer: "{{ step.writer }}"
    writer_options: "{{ step.connects | default('') }}"
  when: step.writer is defined

- name: Run the case
  ansible.builtin.include_tasks: "{{ 'predicted.yml' if step.predicted | default(false) else 'case.yml' }}"
  vars:
    case: "{{ step }}"
    act: "{{ step }}"
    meanwhile: "{{ [' revision '] if step.writer is defined else [] }}"

- name: Stop the writes
  ansible.builtin.include_tasks: writer_stop.yml
  vars:
    writer: "{{ step.writer }}"
  when: step.writer is defined

- name: "Audit: {{ step.name }}"
  ansible.builtin.raw: |
    {{ prelude }}
    INVENTORY={{ bed_dir ~ '/case.yml' if step.alone | default(false) else '' }} audit {{ '--pending' if step.pending | default(false) else '' }} \
      {{ '--foreign' if step.foreign | default(false) else '' }} {{ step.unscheduled | default([]) | map('regex_replace', '^', '--unscheduled=') | join(' ') }}
  args:
    executable: /bin/bash
  when: not step.fails | default(false) and step.unaudited is undefined
  changed_when: false
