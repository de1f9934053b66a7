---

- name: Running members are removed during writes
  hosts: localhost
  gather_facts: false
  vars:
    writer: [etcd-2]
    # Counts how often a remaining member took over a transferred leadership.
    handed: |
      handed() {
        local host
        for host in etcd-1 etcd-2 etcd-3; do on $host journalctl -u etcd --output cat --no-pager; done |
          grep -c 'received MsgTimeoutNow' || :
      }
    elsewhere: [' member [0-9a-f]+, ', ' revision ']
  tasks:
    - name: Start the writes
      ansible.builtin.command: "{{ runner }} start-writer {{ writer[0] }}"
      changed_when: true

    - name: Remove a follower
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: bin/etcd-rm removes a follower, and keeps files of others
          prepare: lead etcd-4 etcd-{1,2,3,5}; on etcd-5 sh -c 'echo mine >/etc/etcd/mine'
          playbook: bin/etcd-rm
          args: ["{{ addresses[4] }}", --yes]
          leaves: "{{ ['^etcd-5 (?!file /etc/etcd/mine|directory /etc/etcd )'] + elsewhere }}"
          alters: [etcd-5 file /etc/etcd/server.key, etcd-5 directory /data/etcd, etcd-5 unit, etcd-5 file /etc/profile.d/etcdctl.sh]
          says: ["Command: ansible-playbook -i {{ bed_dir }}/inventory.yml etcd-rm.yml -l {{ addresses[4] }}"]

    - name: Remove the leader
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: The leader is removed, after it has transferred its leadership
          predicted: true
          prepare: |
            {{ handed }}
            lead etcd-4 etcd-{1,2,3}
            handed >{{ bed_dir }}/handed
          playbook: etcd-rm.yml
          args: [-l, "{{ addresses[3] }}"]
          leaves: "{{ ['^etcd-4 '] + elsewhere }}"
          alters: [etcd-4 unit]
          omits: [a real run would fail here]

    - name: The leadership was transferred
      ansible.builtin.shell:
        cmd: "{{ prelude }}\n{{ handed }}\n(($(handed) > $(cat {{ bed_dir }}/handed)))"
        executable: /bin/bash
      changed_when: false

    - name: Remove two at once
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: Two members are removed at once, among them the first of the inventory
          playbook: etcd-rm.yml
          args: [-l, "{{ addresses[0] }},{{ addresses[2] }}"]
          leaves: "{{ ['^etcd-[13] '] + elsewhere }}"
          alters: [etcd-1 unit, etcd-3 unit]

    - name: Stop the writes
      ansible.builtin.command: "{{ runner }} stop-writer {{ writer[0] }}"
      changed_when: true

    - name: Nothing of them is left
      ansible.builtin.assert:
        that: left | map('regex_replace', ' root:.*', '') | sort == kept
        quiet: true
        fail_msg: "{{ left }}"
      vars:
        kept: [etcd-5 directory /etc/etcd, etcd-5 file /etc/etcd/mine]
        # Directories above the data directory may stay.
        left: "{{ after | select('match', 'etcd-[1345] ') | difference(fresh) | reject('match', '\\S+ directory /data ') }}"
        fresh: "{{ lookup('ansible.builtin.file', bed_dir ~ '/fresh', rstrip=false).splitlines() }}"
