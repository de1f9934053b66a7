---
# Runs a playbook of the checkout, and checks its output and the changes on the hosts. `case` has
#
#   name      what the case proves
#   args      the arguments of the command line
#   playbook  etcd.yml when not given; may be a script in bin/
#   inventory another inventory, in addition to the bed's own; with `alone`, instead of it
#   set       variables that the group etcd has from now on
#   prepare   commands in bash to run before, with the prelude of inventory.yml; `restore` is always run
#             afterwards
#   settings  settings of an ansible.cfg, as environment variables
#   inventory_directory  whether to use the directory inventories/prod of the bed as the inventory
#   fails     whether the run has to fail
#   says      what it has to print, without regard to white space; `omits` is what it must not print
#   leaves    which facts of molecule/shared/state may change, as regular expressions; an empty list allows no
#             changes; without it, they are not compared
#   unasked   whether not to query members for these facts, because there is no quorum
#   alters    facts that have to change
#   recap     the number of changes on all hosts together
#   lines     how many lines it may print
#   proves    commands in bash that have to succeed at the end
#
# Afterwards, `run.stdout` has the output of the run, and `after` the facts. All of a case is one task, for each takes a tenth of a second of a
# processor; and it is `raw`, because a module would take fifteen times as long to start.
- name: "{{ case.name }}"
  ansible.builtin.raw: |
    {{ prelude }}
    exec 3>&1 4>&2 >{{ dir }}/case.log 2>&1
    # Always runs in the end. What went wrong besides the run is in the log.
    over() {
      local rc=$? restored
      trap - EXIT
      set +e
      (set -e; {{ case.restore | default(':') }}
      ) 3>&- 4>&-
      restored=$?
      ((rc)) || rc=$restored
      ((rc == 0)) || cat {{ dir }}/case.log >&4
      exit $rc
    }
    trap over EXIT
    {% for variable, value in case.set | default({}) | items %}setting {{ variable }} {{ value | to_json | quote }}
    {% endfor %}
    ({{ case.prepare | default(':') }}
    ) 3>&- 4>&-
    {% if case.inventory is defined %}printf '%s\n' {{ case.inventory | quote }} >{{ dir }}/case.yml
    {% endif %}
    inspect() { {{ (shared ~ '/state ' ~ ('--unasked ' if case.unasked | default(false) else '') ~ bed) if case.leaves is defined else ':' }}; }
    inspect >{{ dir }}/before
    rc=0
    INVENTORY={{ instead | quote }} SETTINGS={{ case.settings | default({}) | items | map('join', '=') | join(' ') | quote }} \
      {{ ([shared ~ '/play', bed, case.playbook | default('etcd.yml')] + beside + case.args | default([])) | map('quote') | join(' ') }} \
      >&3 2>&4 3>&- 4>&- || rc=$?
    echo $rc >{{ dir }}/case.rc
    inspect >{{ dir }}/after
  args:
    executable: /bin/bash
  vars:
    dir: "{{ bed_dir }}"
    instead: >-
      {{ dir ~ '/case.yml' if case.alone | default(false) else dir ~ '/inventories/prod/'
      if case.inventory_directory | default(false) else '' }}
    beside: "{{ ['-i', dir ~ '/case.yml'] if case.inventory is defined else [] }}"
  changed_when: true
  register: run

- name: Check the results
  ansible.builtin.assert:
    that:
      - rc == 0 or case.fails | default(false)
      - rc != 0 or not case.fails | default(false)
      - unsaid | length == 0
      - said | length == 0
      - case.leaves is undefined or others | length == 0
      - unaltered | length == 0
      - case.recap is undefined or recap | sum == case.recap
      - case.lines is undefined or (run.stdout_lines + run.stderr_lines) | length <= case.lines
    quiet: true
    fail_msg: |
      {{ case.name }}: exit code {{ rc }}, {{ recap | sum }} changes
      {% for line in unsaid %}missing in the output: {{ line }}
      {% endfor %}
      {% for line in said %}must not be in the output: {{ line }}
      {% endfor %}
      {% for line in others | default([]) %}{{ 'was' if line in before else 'is' }}: {{ line }}
      {% endfor %}
      {% for line in unaltered %}not changed: {{ line }}
      {% endfor %}
      {{ run.stdout }}
      {{ run.stderr }}
  vars:
    rc: "{{ lookup('ansible.builtin.file', bed_dir ~ '/case.rc') | int }}"
    # The oldest ansible-core prints messages in YAML's single quotes, which doubles those in them.
    printed_quote: "{{ \"''\" if lookup('env', 'CORE') == 'oldest' else \"'\" }}"
    text: "{{ (run.stdout | replace(printed_quote, \"'\") ~ run.stderr) | regex_replace('\\s', '') }}"
    unsaid: "{{ case.says | default([]) | map('regex_replace', '\\s', '') | reject('in', text) }}"
    said: "{{ case.omits | default([]) | map('regex_replace', '\\s', '') | select('in', text) }}"
    recap: "{{ run.stdout | regex_findall('changed=(\\d+)') | map('int') }}"
    before: "{{ lookup('ansible.builtin.file', bed_dir ~ '/before', rstrip=false).splitlines() }}"
    differing: "{{ before | symmetric_difference(after) | reject('match', '^\\S+ leader$') }}"
    allowed: "{{ case.leaves | default([]) | join('|') | default('^$', true) }}"
    others: "{{ differing | reject('search', allowed) }}"
    unaltered: "{{ case.alters | default([]) | reject('in', differing | join('\n')) }}"

- name: Check the hosts
  ansible.builtin.raw: "{{ prelude }}\n{{ case.proves }}"
  args:
    executable: /bin/bash
  when: case.proves is defined
  changed_when: false
