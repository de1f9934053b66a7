---
- name: One member at a time, across all runs
  hosts: localhost
  gather_facts: false
  vars:
    apart: "{{ shared }}/apart {{ bed }} etcd-1 etcd-2 etcd-3"
  tasks:
    - name: Create the cluster
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: {name: The cluster is created}

    - name: Restart one member in each of three parallel runs
      ansible.builtin.shell:
        cmd: |
          {{ prelude }}
          pids=()
          for address in {{ addresses | join(' ') }}; do
            {{ shared }}/play {{ bed }} etcd.yml -l $address -t etcd_config,etcd_launch -e etcd_heartbeat_interval=110 &
            pids+=($!)
          done
          for pid in "${pids[@]}"; do wait $pid; done
          {{ apart }}
          prints_nothing etcdctl etcd-1 get --prefix /quorum.etcd/turn
        executable: /bin/bash
      changed_when: true

    - name: Run another play with such a strategy
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: "Another play with strategy {{ item }}"
          playbook: "{{ bed_dir }}/site.yml"
          prepare: |
            cat >{{ bed_dir }}/site.yml <<'PLAY'
            - hosts: etcd
              gather_facts: false
              become: true
              strategy: {{ item }}
              roles: [quorum.etcd.etcd]
            PLAY
          fails: true
          leaves: []
          refuses: [unsafe_strategy]
          says: ["strategy: ansible.builtin.linear"]
      loop: [ansible.builtin.host_pinned]

- name: Batches
  hosts: localhost
  gather_facts: false
  vars:
    site: |
      cat >{{ bed_dir }}/site.yml <<'PLAY'
      - hosts: etcd
        gather_facts: false
        become: true
        serial: 1
        roles: [quorum.etcd.etcd]
      PLAY
  tasks:
    - name: Restart a cluster host by host
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: A cluster that runs, and serial
          playbook: "{{ bed_dir }}/site.yml"
          prepare: "{{ site }}"
          args: [-e, etcd_heartbeat_interval=140]
          alters: ['etcd-1 process', 'etcd-2 process', 'etcd-3 process']
          leaves: ['process', 'revision', '/etc/etcd/etcd.conf']

- name: The controller
  hosts: localhost
  gather_facts: false
  vars:
    settled: {args: [-e, etcd_heartbeat_interval=140], leaves: [], recap: 0}
    prod: "{{ bed_dir }}/inventories/prod"
  tasks:
    - name: Run with ansible_become in the inventory, without sudo on the controller
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: "{{ settled | combine(this) }}"
        this:
          name: ansible_become in the inventory, without sudo on the controller
          inventory: |
            all:
              vars: {ansible_become: true, ansible_become_exe: /nonexistent/sudo, ansible_connection: ssh}
              children: {etcd: {vars: {ansible_become_exe: sudo}}}

    - name: Run with ansible_become on the command line
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: "{{ settled | combine({'name': 'ansible_become on the command line',
          'args': settled.args + ['-e', 'ansible_become=true', '-e', 'ansible_become_exe=/usr/bin/sudo', '-e', 'ansible_connection=ssh']}) }}"

    - name: Run with the authority beside an inventory directory
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: "{{ settled | combine(this) }}"
        this:
          name: An inventory directory
          inventory_directory: true
          prepare: |
            mkdir -p {{ prod }}.files {{ prod }}
            cp -r {{ bed_dir }}/inventory.yml {{ bed_dir }}/group_vars {{ prod }}/
            cp -a {{ bed_dir }}/files/pki {{ prod }}.files/
          restore: "[[ ! -e {{ prod }}/files ]]; rm -r {{ prod }}.files"

    - name: Run with an authority inside of the inventory directory
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: "{{ settled | combine(this) }}"
        this:
          name: An authority of an earlier release, inside of the inventory directory
          inventory_directory: true
          prepare: |
            mkdir {{ prod }}/files
            cp -a {{ bed_dir }}/files/pki {{ prod }}/files/
          restore: "[[ ! -e {{ prod }}.files ]]; rm -r {{ bed_dir }}/inventories"

    - name: Start in the middle
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: "{{ item[0] }} from the task {{ item[1] }} on"
          playbook: "{{ item[0] }}"
          args: [--start-at-task, "{{ item[1] }}"]
          fails: true
          leaves: []
          says: ["the run has not inspected the inventory and the hosts: run the playbook from its start, without --start-at-task"]
      loop:
        - [etcd-rm.yml, Carry out the plan]
