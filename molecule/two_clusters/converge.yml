---
- name: Two clusters
  hosts: localhost
  gather_facts: false
  vars:
    inventory: |
      all:
        vars:
          etcd_election_timeout: 5000
          ansible_user: root
          ansible_ssh_private_key_file: {{ bed_dir }}/key
          ansible_ssh_common_args: -o IdentitiesOnly=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR
      etcd: {children: {alpha: null, beta: null}}
      alpha:
        vars: {etcd_cluster: alpha}
        hosts:
          {{ addresses[0] }}: {etcd_seq: 1}
          {{ addresses[1] }}: {etcd_seq: 2}
          {{ addresses[2] }}: {etcd_seq: 3}
      beta:
        vars: {etcd_cluster: beta, etcd_port: 3379, etcd_peer_port: 3380, etcd_data: /data/beta, etcd_root_password: Beta.Root}
        hosts:
          {{ addresses[3] }}: {etcd_seq: 1}
          {{ addresses[4] }}: {etcd_seq: 2}
          {{ addresses[5] }}: {etcd_seq: 3}
    common: {inventory: "{{ inventory }}", alone: true}
  tasks:
    - name: Create both
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: "{{ common | combine({'name': 'Both clusters are created in one run'}) }}"

    - name: Run again
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: "{{ common | combine({'name': 'A second run changes neither', 'recap': 0, 'leaves': []}) }}"

    - name: Each has its own ports, data and members
      ansible.builtin.assert:
        that:
          - after | select('search', ' cluster ') | map('regex_replace', '^\S+ ') | unique | length == 2
          - after | select('match', 'etcd-[123] member \S+ started, alpha-[123], https://\S+:2380, https://\S+:2379, false') | length == 9
          - after | select('match', 'etcd-[456] member \S+ started, beta-[123], https://\S+:3380, https://\S+:3379, false') | length == 9
          - after | select('match', 'etcd-[456] directory /data/beta/member ') | length == 3
          - after | select('match', 'etcd-[456] directory /data/etcd') | length == 0
        quiet: true
        fail_msg: "{{ after }}"

    - name: Start the writes to the first
      ansible.builtin.command: "{{ runner }} start-writer etcd-1"
      changed_when: true
    - name: Start the writes to the second
      ansible.builtin.command: "{{ runner }} start-writer etcd-4"
      changed_when: true

    - name: Find the leaders
      ansible.builtin.command: "{{ shared }}/state {{ bed }}"
      changed_when: false
      register: led
      until: led.stdout_lines | select('search', ' leader$') | length == 2
      retries: 10
      delay: 1

    - name: Restart both
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: "{{ common | combine({'name': 'Both restart in one run', 'args': ['-e', 'etcd_heartbeat_interval=110'],
          'alters': ['etcd-1', 'etcd-2', 'etcd-3', 'etcd-4', 'etcd-5', 'etcd-6'] | map('regex_replace', '$', ' process') | list,
          'leaves': ['process', 'revision', '/etc/etcd/etcd.conf']}) }}"

    - name: They restarted in the same waves, the leaders last
      ansible.builtin.command:
        argv: "{{ [shared ~ '/restarts', bed] + (clusters | map('join', ',')) }}"
      changed_when: false
      vars:
        leaders: "{{ led.stdout_lines | select('search', ' leader$') | map('split') | map('first') }}"
        clusters:
          - "{{ leaders | intersect(['etcd-1', 'etcd-2', 'etcd-3']) + ['etcd-1', 'etcd-2', 'etcd-3'] | difference(leaders) }}"
          - "{{ leaders | intersect(['etcd-4', 'etcd-5', 'etcd-6']) + ['etcd-4', 'etcd-5', 'etcd-6'] | difference(leaders) }}"

    - name: Stop the writes to the second
      ansible.builtin.command: "{{ runner }} stop-writer etcd-4"
      changed_when: true
    - name: Stop the writes to the first
      ansible.builtin.command: "{{ runner }} stop-writer etcd-1"
      changed_when: true

    - name: Change one of them
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: "{{ common | combine({'name': 'Only one cluster is changed', 'args': ['-l', 'beta', '-e', 'etcd_heartbeat_interval=120'],
          'leaves': ['etcd-[456] (process|revision|file /etc/etcd/etcd.conf)'], 'alters': ['etcd-4 process', 'etcd-5 process', 'etcd-6 process']}) }}"

    # etcd adds none until its members have been connected for some time.
    - name: Remove a member that has no host any more
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        stranger: "https://{{ addresses[0] | regex_replace('[0-9]+$', '1') }}:3380"
        case: "{{ common | combine({'name': 'A member is removed by an address that only one cluster knows', 'playbook': 'etcd-rm.yml',
          'prepare': 'await etcdctl etcd-4 member add gone --learner --peer-urls ' ~ stranger,
          'args': ['-e', {'etcd_rm_members': [stranger]} | to_json],
          'alters': ['unstarted, , ' ~ stranger], 'leaves': ['unstarted, , ' ~ stranger, ' revision ']}) }}"

    - name: Restart with a problem in one of them
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: "{{ common | combine({'name': 'A problem of one cluster does not stop the other', 'fails': true,
          'prepare': testbed ~ ' power-cut ' ~ bed ~ ' etcd-5; await etcdctl etcd-4 get /; await etcdctl etcd-6 get /',
          'args': ['-e', 'etcd_heartbeat_interval=130'],
          'says': ['is not restarted', 'beta-2', '-e etcd_force=restart'], 'alters': ['etcd-1 process', 'etcd-2 process', 'etcd-3 process'],
          'leaves': ['etcd-[123] process', ' revision ', '/etc/etcd/etcd.conf']}) }}"

    - name: Run again with the same problem
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: "{{ common | combine({'name': 'The healthy cluster has nothing left to do', 'fails': true,
          'args': ['-e', 'etcd_heartbeat_interval=130'], 'leaves': ['etcd-[46] revision '], 'recap': 0}) }}"

    - name: Remove one of them by tag
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: "{{ common | combine({'name': 'One cluster is removed, the other one is not changed', 'args': ['-t', 'etcd_clean', '-l', 'alpha'],
          'leaves': ['etcd-[123] ', ' revision ', ' leader$'],
          'alters': ['etcd-1 directory /data/etcd', 'etcd-2 unit', 'etcd-3 file /etc/etcd/server.key']}) }}"
