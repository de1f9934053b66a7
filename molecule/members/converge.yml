---
- name: From one member to five, during writes
  hosts: localhost
  gather_facts: false
  vars:
    writer: [etcd-1]
    # What changes on hosts that are members already. Their processes do not.
    refreshed: [' member [0-9a-f]+, ', ' revision ', ' file /etc/etcd/(etcd.conf|backup.json|autopilot.json) ', ' file /etc/profile.d/etcdctl.sh ']
  tasks:
    - name: Create a cluster of one
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: {name: One host creates a cluster}

    - name: Add two hosts
      ansible.builtin.command: "{{ testbed }} add {{ bed }} --count 2 --flavour {{ flavour }} --etcd {{ etcd }}"
      changed_when: true

    - name: Start the writes
      ansible.builtin.command: "{{ runner }} start-writer {{ writer[0] }}"
      changed_when: true

    - name: Grow
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: Two hosts join in one run
          predicted: true
          args: [-l, "{{ addresses[1] }},{{ addresses[2] }}", -e, etcd_init=existing]
          leaves: "{{ ['^etcd-[23] '] + refreshed }}"
          alters: [", started, etcd-3, https://{{ addresses[2] }}:2380, https://{{ addresses[2] }}:2379, false"]

    - name: Run it again
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: A second run changes nothing
          args: [-l, "{{ addresses[1] }},{{ addresses[2] }}", -e, etcd_init=existing]
          leaves: [' revision ']
          recap: 0

    - name: Add two more hosts
      ansible.builtin.command: "{{ testbed }} add {{ bed }} --count 2 --flavour {{ flavour }} --etcd {{ etcd }}"
      changed_when: true

    - name: Grow with the script
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: bin/etcd-add adds two more members
          playbook: bin/etcd-add
          args: ["{{ addresses[3] }}", "{{ addresses[4] }}", --yes]
          leaves: "{{ ['^etcd-[45] '] + refreshed }}"
          alters: [", started, etcd-5, https://{{ addresses[4] }}:2380, https://{{ addresses[4] }}:2379, false"]
          says:
            - "Command: ansible-playbook -i {{ bed_dir }}/inventory.yml etcd.yml -l {{ addresses[3] }},{{ addresses[4] }} -e etcd_init=existing"
            - "the playbooks do that for those in etcd_consumers: https://{{ addresses[0] }}:2379"

    - name: Run for all hosts
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: A run for all hosts changes no file
          leaves: [' revision ']
          recap: 0

    - name: Stop the writes
      ansible.builtin.command: "{{ runner }} stop-writer {{ writer[0] }}"
      changed_when: true

    - name: Read the configuration
      ansible.builtin.shell:
        cmd: |
          {{ prelude }}
          for host in etcd-1 etcd-2 etcd-3 etcd-4 etcd-5; do on $host grep -E '^initial-cluster(-state)?:' /etc/etcd/etcd.conf; done
        executable: /bin/bash
      changed_when: false
      register: configured

    - name: All hosts list all members of an existing cluster
      ansible.builtin.assert:
        that: configured.stdout_lines | unique | sort == wanted | sort
        quiet: true
        fail_msg: "{{ configured.stdout }}"
      vars:
        wanted: ["initial-cluster-state: existing", "initial-cluster: {{ named | join(',') }}"]
        named: "{{ addresses | map('regex_replace', '^.*?([0-9])$', 'etcd-\\1=https://\\g<0>:2380') }}"
