---
# A cluster of five, whose last member is replaced several times.
- name: Replaced members, and problems with that
  hosts: localhost
  gather_facts: false
  vars:
    last: "{{ addresses[4] }}"
    join: [-l, "{{ addresses[4] }}", -e, etcd_init=existing]
    # The other hosts have another member list, and no other changes.
    elsewhere: ['^etcd-5 ', ' member [0-9a-f]+, ', ' revision ']
    unstarted: ", unstarted, , https://{{ addresses[4] }}:2380, , true"
    voter: ", started, etcd-5, https://{{ addresses[4] }}:2380, https://{{ addresses[4] }}:2379, false"
  tasks:
    - name: Replace a host that has lost its disk
      ansible.builtin.include_tasks: ../shared/case.yml
      loop:
        - name: A member that has lost its data is not recreated
          prepare: |
            id_of etcd-1 etcd-5 >{{ bed_dir }}/lost
            on etcd-5 sh -c 'systemctl stop etcd; rm -rf /data/etcd /etc/etcd'
          args: "{{ join }}"
          fails: true
          leaves: []
          refuses: [data_lost]
          says: ["{{ last }} is member etcd-5", "replace it: ./etcd-recover.yml"]

        - name: It is removed
          playbook: etcd-rm.yml
          args: [-l, "{{ last }}"]
          leaves: "{{ elsewhere }}"
          alters: ["etcd-1 member ", "etcd-5 unit "]

        # Killed after the first task has returned, and before the next one begins.
        - name: A run continues after the member was added, here as a permanent learner
          prepare: |
            exec 3< <(exec setsid {{ shared }}/play {{ bed }} etcd.yml {{ join | join(' ') }} 2>&1)
            run=$!
            while read -r line <&3 && [[ $line != 'TASK '*'Run the member and wait until it serves'* ]]; do :; done
            kill_run $run
            etcdctl etcd-1 member list | grep -F '{{ unstarted }}'
          args: "{{ join + ['-e', 'etcd_learner=true'] }}"
          # The autopilots note who is meant to stay a learner.
          leaves: "{{ elsewhere + ['/autopilot.json '] }}"
          alters: ["{{ unstarted }}", "{{ voter | replace('false', 'true') }}"]

        - name: A permanent learner stays a learner
          # The extra variable holds for the voters too, and must not take them from etcdctl.
          prepare: on etcd-5 grep -F {{ addresses[0] }}:2379 /etc/profile.d/etcdctl.sh
          args: "{{ join + ['-e', 'etcd_learner=true'] }}"
          recap: 0
          leaves: []

        - name: Without etcd_learner, it is promoted
          args: "{{ join }}"
          # A learner does not answer etcdctl.
          leaves: [' member [0-9a-f]+, ', '^etcd-5 (member|cluster|revision|authentication)', '/autopilot.json ']
          alters: ["{{ voter }}"]

        - name: A run for all hosts changes nothing
          prepare: |
            id_of etcd-1 etcd-5 >{{ bed_dir }}/found
            grep -q . {{ bed_dir }}/found
            ! cmp {{ bed_dir }}/lost {{ bed_dir }}/found
          recap: 0
          leaves: []
      loop_control:
        loop_var: case
        label: "{{ case.name }}"

    - name: Join a host with the data of its removed member
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: The data directory of a removed member is renamed, and its host joins
          predicted: true
          prepare: |
            remove_member etcd-1 etcd-5
            await on etcd-5 sh -c '! systemctl is-active --quiet etcd'
          args: "{{ join }}"
          leaves: "{{ elsewhere }}"
          alters: ["etcd-5 directory /data/etcd.", "{{ voter }}"]
          says: [Rename the data directory of the removed member]

    - name: Join while another member is down
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        # Before 3.5.30 and 3.6.11, etcd accepts a new member only if all members are connected.
        waits: "{{ etcd == 'package' }}"
        case: "{{ {'name': 'With a member down, a host joins if etcd allows it', 'args': join, 'leaves': elsewhere} | combine(down,
          {'fails': true, 'says': ['etcd-4', 'is down']} if waits else {'alters': [voter]}) }}"
        down:
          prepare: |
            remove_member etcd-1 etcd-5
            on etcd-5 sh -c 'systemctl disable --now etcd; rm -rf /data/etcd'
            on etcd-4 systemctl stop etcd
          restore: |
            on etcd-4 systemctl start etcd
            await own etcd-4 get /

    - name: Continue once all members serve
      ansible.builtin.include_tasks: ../shared/case.yml
      loop:
        - name: With all members back, it joins
          args: "{{ join }}"
          leaves: "{{ elsewhere }}"
        - name: A second run changes nothing
          recap: 0
          leaves: []
      loop_control:
        loop_var: case
        label: "{{ case.name }}"
