---
# Has testbed/cases run `case`, whose keys are in src/case.rs there. `own_keys` lists further ones, which only the scenario reads.
#
# Afterwards, `run.stdout` has the output of the run, and `after` the facts. It is `raw`, because a module takes fifteen times as long to start.
- name: "{{ case.name }}"
  ansible.builtin.raw: >-
    {{ runner }} run {{ case | to_json | quote }} --audit {{ audit | default('nothing') }} --own-keys {{ own_keys | default([]) | join(' ') }}
  changed_when: true
  register: run
