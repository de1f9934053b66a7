---
# Starts a writer on this machine, which puts a key every 50 ms. It uses the certificates of host `writer`, or else `writer_options`.
- name: Start the writer
  ansible.builtin.shell:
    cmd: |
      {{ prelude }}
      cd "{{ bed_dir }}"
      echo $$ >writer-{{ writer[0] }}.pid
      {% if writer_options | default('') %}
      options=({{ writer_options }})
      {% else %}
      for file in ca.crt server.crt server.key; do on {{ writer[0] }} cat /etc/etcd/$file >writer-{{ writer[0] }}.$file; done
      options=(
        --endpoints "$(on {{ writer[0] }} sh -c '. /etc/profile.d/etcdctl.sh; echo "$ETCDCTL_ENDPOINTS"')"
        --user "$(on {{ writer[0] }} sh -c '. /etc/profile.d/etcdctl.sh; echo "$ETCDCTL_USER"')"
        --cacert writer-{{ writer[0] }}.ca.crt --cert writer-{{ writer[0] }}.server.crt --key writer-{{ writer[0] }}.server.key
      )
      {% endif %}
      exec {{ root }}/target/debug/etcd-writer "${options[@]}" --log writer-{{ writer[0] }}.log
    executable: /bin/bash
  changed_when: true
  async: 3600
  poll: 0
  register: writer_job

- name: Wait for the first writes
  ansible.builtin.wait_for:
    path: "{{ bed_dir }}/writer-{{ writer[0] }}.log"
    search_regex: acknowledged
    sleep: 1
    timeout: 60
