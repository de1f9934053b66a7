---
# `entry` is that of `variable` in `refused`.
- name: The status finds it, and check mode and the run refuse it
  ansible.builtin.include_tasks: ../shared/case.yml
  loop:
    - {name: "{{ variable }}", prepare: "{{ assign }}", playbook: etcd-status.yml, says: "{{ findings }}", omits: "{{ entry.omits | default([]) }}", recap: 0}
    - {name: "Check mode: {{ variable }}", args: [--check], fails: true, says: "{{ findings }}", recap: 0, leaves: []}
    - {name: "The run: {{ variable }}", fails: true, says: "{{ findings }}", recap: 0, leaves: [], restore: "{{ ':' if entry.advice is defined else revert }}"}
  loop_control:
    loop_var: case
    label: "{{ case.name }}"

- name: Keep the advised command
  ansible.builtin.set_fact:
    advised: "{{ run.stdout | regex_replace('\\s+', ' ') | regex_search(entry.advice) }}"
  when: entry.advice is defined

- name: After that command, one run applies it
  ansible.builtin.include_tasks: ../shared/case.yml
  loop:
    - name: "The run after the advice: {{ variable }}"
      prepare: on etcd-1 bash -lec "$patient; "{{ advised | default('false', true) | quote }}
      says: ["done - "]
      proves: "{{ entry.proves | default(':') }}"
    - {name: "The next run: {{ variable }}", recap: 0}
  loop_control:
    loop_var: case
    label: "{{ case.name }}"
  when: entry.advice is defined
