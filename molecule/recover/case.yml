---
# A case of molecule/shared/case.yml, after which all keys still exist, unless `kept` is false.
- name: Run the case
  ansible.builtin.include_tasks: ../shared/case.yml
  vars:
    own_keys: [kept]
    case: "{{ {'playbook': 'etcd-recover.yml'} | combine(recovery) }}"

- name: No key is lost, and all members have new writes
  ansible.builtin.raw: |
    {{ prelude }}
    for host in etcd-1 etcd-2 etcd-3; do own $host put /now/$host "$(date +%N)" >/dev/null; done
    now=$(own etcd-1 get /now/ --prefix)
    for host in etcd-1 etcd-2 etcd-3; do
      [[ $(own $host get /app/ --prefix | sha256sum) == $(cat {{ bed_dir }}/kept) ]]
      [[ $(own $host get /now/ --prefix) == "$now" ]]
    done
  args:
    executable: /bin/bash
  when: recovery.kept | default(true)
  changed_when: false
