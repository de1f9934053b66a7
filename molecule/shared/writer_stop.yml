---
# Stops the writer of `writer`, and checks its writes. How long they had to wait is only reported: molecule/shared/restarts checks that one
# member at a time was down, and that leaders transferred their leadership before.
- name: Stop the writer
  ansible.builtin.shell: |
    kill -TERM "$(cat {{ bed_dir }}/writer-{{ writer[0] }}.pid)" || exit
    # The next writer must not be taken for started because of it.
    rm {{ bed_dir }}/writer-{{ writer[0] }}.log
  changed_when: true

- name: Read everything back
  ansible.builtin.async_status:
    jid: "{{ writer_job.ansible_job_id }}"
  register: writer_end
  until: writer_end.finished
  retries: 60
  delay: 1

- name: No acknowledged write is lost, and none failed
  ansible.builtin.assert:
    that:
      - report.acknowledged >= 20
      - report.lost == []
      - report.failed == 0
    success_msg: "results of the writes: {{ report }}"
    fail_msg: "results of the writes: {{ report }}"
  vars:
    report: "{{ writer_end.stdout | from_json }}"
