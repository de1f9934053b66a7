---
- name: Members that do not serve
  hosts: localhost
  gather_facts: false
  vars:
    elsewhere: [' member [0-9a-f]+, ', ' revision ']
    # With these, a removal writes the root password to all members.
    writes_password: |
      etcd:
        vars:
          etcd_consumers: [{name: tool, endpoints: {path: '{{ bed_dir }}/tool.env'}}]
          etcd_root_password_previous: Former.Root
  tasks:
    - name: Remove members with problems
      ansible.builtin.include_tasks: ../shared/case.yml
      loop:
        - name: All join again in one run
          playbook: etcd.yml
          args: [-e, etcd_init=existing]

        - name: None leaves if the password cannot be written to a host that is up
          prepare: on etcd-2 sh -c 'echo Former.Root >/run/former; mount --bind -o ro /run/former /etc/etcd/etcd.pass'
          restore: on etcd-2 umount /etc/etcd/etcd.pass
          inventory: "{{ writes_password }}"
          args: [-l, "{{ addresses[3] }},{{ addresses[4] }}"]
          fails: true
          refuses: [io]
          says: ["the root password was not written to {{ addresses[1] }}:"]
          proves: (($(etcdctl etcd-1 member list | wc -l) == 5))

        - name: Two members without network or power
          prepare: |
            {{ testbed }} power-cut {{ bed }} etcd-4
            {{ testbed }} cut {{ bed }} etcd-5
            rm -f {{ bed_dir }}/connections/*
            for host in etcd-1 etcd-2 etcd-3; do await own $host get /; done
          # The monitoring host may be down too.
          inventory: |
            infra: {hosts: {'{{ addresses[3] }}': null}}
            {{ writes_password }}
          args: [-l, "{{ addresses[3] }},{{ addresses[4] }}", --timeout, '10']
          leaves: "{{ elsewhere }}"
          alters: [", started, etcd-4, ", ", started, etcd-5, "]
          says:
            - "{{ addresses[3] }} cannot be reached over SSH"
            - "once it is back: ./etcd-rm.yml -l {{ addresses[4] }}"

        - name: Once they are back, they are cleaned up
          prepare: |
            {{ testbed }} power-on {{ bed }} etcd-4
            {{ testbed }} reconnect {{ bed }} etcd-5
          args: [-l, "{{ addresses[3] }},{{ addresses[4] }}"]
          leaves: ['^etcd-[45] ']
          alters: [etcd-4 unit, etcd-5 unit, etcd-4 directory /data/etcd, etcd-5 directory /data/etcd]

        - name: A stopped member is removed, and its data is kept with etcd_rm_data=false
          prepare: on etcd-1 systemctl stop etcd
          args: [-l, "{{ addresses[0] }}", -e, etcd_rm_data=false]
          leaves: "{{ ['^etcd-1 (?!directory /data)'] + elsewhere }}"
          alters: [etcd-1 unit, etcd-1 file /etc/etcd/server.key]
          says: ["{{ addresses[0] }} keeps the data of member", in /data/etcd]

        - name: A learner that never started
          prepare: etcdctl etcd-2 member add etcd-4 --learner --peer-urls https://{{ addresses[3] }}:2380
          args: [-l, "{{ addresses[3] }}"]
          leaves: "{{ elsewhere }}"
          alters: ["unstarted, , https://{{ addresses[3] }}:2380"]
      vars:
        case: "{{ {'playbook': 'etcd-rm.yml'} | combine(item) }}"
      loop_control:
        label: "{{ item.name }}"

- name: The whole cluster
  hosts: localhost
  gather_facts: false
  vars:
    saved: "{{ destroyed | regex_search('is saved in\\s+(\\S+)\\s+on\\s+([0-9.]+)', '\\1', '\\2') }}"
  tasks:
    - name: Remove it
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: The cluster is removed, after a last snapshot
          predicted: true
          prepare: etcdctl etcd-2 put last words
          playbook: etcd-rm.yml
          leaves: ['.']
          says: [cluster etcd is saved in /var/backups/etcd/etcd-]
          omits: [a real run would fail here]

    - name: Keep its output
      ansible.builtin.set_fact:
        destroyed: "{{ run.stdout }}"

    - name: Only files of others are left
      ansible.builtin.assert:
        that: left | map('regex_replace', ' root:.*', '') | sort == kept
        quiet: true
        fail_msg: "{{ left }}"
      vars:
        kept: [etcd-5 directory /etc/etcd, etcd-5 file /etc/etcd/mine]
        # Directories above the data directory may stay.
        left: "{{ after | difference(fresh) | reject('match', '\\S+ directory /data ') }}"
        fresh: "{{ lookup('ansible.builtin.file', bed_dir ~ '/fresh', rstrip=false).splitlines() }}"

    - name: Restore the snapshot with etcd's own tool
      ansible.builtin.shell:
        cmd: |
          {{ prelude }}
          # The modules' executable has left, too.
          on {{ saved[1] }} sh -c '! ls /root/.ansible'
          on {{ saved[1] }} sh -c 'ETCDCTL_API=3 $(command -v etcdutl || command -v etcdctl) snapshot restore {{ saved[0] }} --data-dir /var/tmp/restored'
          on {{ saved[1] }} rm -r /var/tmp/restored
        executable: /bin/bash
      changed_when: true

    - name: Verify it with ours
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: The snapshot is not damaged
          prepare: |
            cat >{{ bed_dir }}/verified.yml <<'PLAY'
            - hosts: {{ saved[1] }}
              gather_facts: false
              tasks:
                - quorum.etcd.etcd_snapshot: {state: verified, path: {{ saved[0] }}}
            PLAY
          playbook: "{{ bed_dir }}/verified.yml"
          leaves: []
          recap: 0

    - name: Run again, and create a cluster
      ansible.builtin.include_tasks: ../shared/case.yml
      loop:
        - name: A second run changes nothing
          playbook: etcd-rm.yml
          leaves: []
          recap: 0
        - name: The hosts create a new cluster
      loop_control:
        loop_var: case
        label: "{{ case.name }}"
