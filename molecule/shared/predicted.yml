---
# Runs a case, `act`, twice, first with --check --diff, which must change nothing and predict the changes of the second run. `meanwhile` are
# changes by clients that write. `follows` are tasks that run only because of the real changes before them.
- name: Run it in check mode
  ansible.builtin.include_tasks: case.yml
  vars:
    case: "{{ act | combine({'name': 'Check mode: ' ~ act.name, 'args': act.args | default([]) + ['--check', '--diff'],
      'leaves': meanwhile | default([]), 'alters': []}) | dict2items | rejectattr('key', 'in', ['recap', 'says', 'proves']) | items2dict }}"

- name: Keep the predicted changes
  ansible.builtin.set_fact:
    predicted: "{{ run.stdout }}"

- name: Run it
  ansible.builtin.include_tasks: case.yml
  vars:
    case: "{{ act }}"

- name: Compare
  ansible.builtin.command:
    cmd: "{{ shared }}/changes"
    stdin: "{{ item }}"
  loop: ["{{ predicted }}", "{{ run.stdout }}"]
  loop_control:
    label: its changes
  changed_when: false
  register: changes

- name: Check the prediction
  ansible.builtin.assert:
    that:
      - expected == done
      - "'--diff' not in act.args | default([]) or files[0] == files[1]"
    quiet: true
    fail_msg: |
      {{ act.name }} differs from the prediction:
      {% for line in expected | symmetric_difference(done) %}{{ 'never done' if line in expected else 'never predicted' }}: {{ line }}
      {% endfor %}
      files: {{ files }}
      {{ changes.results | map(attribute='stdout') | join('\nand\n') }}
  vars:
    expected: "{{ changes.results[0].stdout_lines | sort }}"
    done: "{{ changes.results[1].stdout_lines | reject('search', act.follows | default('^$')) | sort }}"
    # Without the key, which has another name until it has a certificate.
    files: "{{ [predicted, run.stdout] | map('regex_findall', '[+]{3} after: (?!/etc/etcd/[.]?server.key)(.*)') | map('unique') | map('sort') }}"
