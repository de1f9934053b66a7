---
- name: Two of five members are left
  hosts: localhost
  gather_facts: false
  vars:
    soon: [--timeout, '10', --skip-tags, etcd_pause]
    # The distribution's etcd (3.5.16) loses applied entries with force-new-cluster if it was killed. Without a quorum, it also may hang when it
    # is stopped, until systemd kills it.
    may_lose: "{{ etcd == 'package' }}"
    from_first: "{{ ['-e', 'etcd_recover_from=' ~ addresses[0]] + soon }}"
    moment: moment() { on "$1" systemctl show etcd.service --value -p "$2TimestampMonotonic"; }
  tasks:
    - name: Lose the quorum
      ansible.builtin.include_tasks: ../shared/case.yml
      loop:
        - name: The cluster is created

        - name: Three members are lost
          unasked: true
          prepare: |
            etcdctl etcd-1 put /last words
            {{ testbed }} power-cut {{ bed }} etcd-3 etcd-4 etcd-5
            rm -f {{ bed_dir }}/connections/*
            alone() { ! own etcd-1 endpoint health; }
            await alone
          playbook: etcd-recover.yml
          args: "{{ soon }}"
          fails: true
          refuses: [no_quorum]
          leaves: []
          says: [cluster etcd has lost its quorum, of 5 members, -e etcd_recover_from=]
      loop_control:
        loop_var: case
        label: "{{ case.name }}"

    - name: Continue with the database of a member that was killed
      ansible.builtin.include_tasks: ../shared/case.yml
      when: may_lose
      loop:
        - name: A member that would lose entries is refused
          unasked: true
          prepare: on etcd-1 systemctl kill --signal=KILL etcd
          playbook: etcd-recover.yml
          args: "{{ from_first + ['-e', 'etcd_force=unreachable', '-e', 'etcd_timeout=10'] }}"
          fails: true
          leaves: ['^etcd-[12] (unit|process|link)']
          says:
            - the member or its host was killed
            - "./etcd-recover.yml -e etcd_snapshot={{ addresses[0] }}:/data/etcd/member/snap/db -e etcd_force=unhashed"

        - name: Hosts that are gone for good leave the inventory first
          unasked: true
          playbook: etcd-recover.yml
          args: &database "{{ ['-e', 'etcd_snapshot=' ~ addresses[0] ~ ':/data/etcd/member/snap/db', '-e', 'etcd_force=unhashed'] + soon }}"
          fails: true
          says: ["if it is gone for good, remove it from the inventory first"]

        - name: Then the cluster continues with all that was written
          unasked: true
          inventory: "{{ lookup('ansible.builtin.file', bed_dir ~ '/inventory.yml') | regex_replace('\\n.*(' ~ addresses[2:] | join('|') ~ '):.*', '') }}"
          alone: true
          playbook: etcd-recover.yml
          args: *database
          says: [cluster etcd is restored]
          restore: |
            for host in etcd-1 etcd-2; do
              [[ $(own $host get /last --print-value-only) == words ]]
              [[ $(own $host member list | grep -c ', started, .*, false$') == 2 ]]
            done
            own etcd-2 put /next words
      loop_control:
        loop_var: case
        label: "{{ case.name }}"

    - name: Continue with force-new-cluster
      ansible.builtin.include_tasks: ../shared/case.yml
      when: not may_lose
      loop:
        - name: One member continues, and the other one joins it
          unasked: true
          playbook: etcd-recover.yml
          args: "{{ from_first + ['-e', 'etcd_force=unreachable'] }}"
          fails: true
          alters: ["etcd-2 directory /data/etcd."]
          leaves: ['^etcd-[12] ', ' member ', ' revision ']
          says: ["{{ addresses[3] }} cannot be reached", "{{ addresses[1] }} keeps the data of member"]
          restore: |
            {{ moment }}
            # The other member was stopped before this one started. It may have failed and been started again since then.
            (($(moment etcd-2 ActiveExit) < $(moment etcd-1 ActiveEnter)))
            for host in etcd-1 etcd-2; do
              [[ $(own $host get /last --print-value-only) == words ]]
              [[ $(own $host member list | grep -c ', started, .*, false$') == 2 ]]
              on $host systemctl is-enabled --quiet etcd
            done
            etcdctl etcd-2 put /next words

        - name: After that, only the unreachable hosts are reported
          playbook: etcd-recover.yml
          args: "{{ soon }}"
          fails: true
          leaves: []
          says: ["{{ addresses[4] }}"]
      loop_control:
        loop_var: case
        label: "{{ case.name }}"
