# The run is killed, or a host loses its power, as soon as a task has begun, or while the tool restores, which waits as long as the case
# says.
- name: Interrupted restores
  hosts: localhost
  gather_facts: false
  vars_files: [../shared/interrupted.yml]
  vars:
    snapshot: "-e etcd_snapshot={{ bed_dir }}/it.db --skip-tags etcd_pause"
    rollback: -t etcd_rollback --skip-tags etcd_pause
    again: {playbook: etcd-restore.yml, args: [-e, "etcd_snapshot={{ bed_dir }}/it.db", --skip-tags, etcd_pause], says: [cluster etcd is restored]}
    back: {playbook: etcd-restore.yml, args: [-t, etcd_rollback, --skip-tags, etcd_pause], says: [cluster etcd has its previous data back]}
  tasks:
    - name: Replace the tool by one that can wait
      ansible.builtin.shell:
        cmd: "{{ prelude }}\n{{ interrupted }}\nall sh -c '{{ waiting_tool }}'"
        executable: /bin/bash
      changed_when: true

    - name: Interrupt a restore, and run again
      ansible.builtin.include_tasks: ../shared/case.yml
      loop:
        - name: Killed while the restore is recorded
          cut: killed 'Record the restore'; all systemctl is-active --quiet etcd

        - name: Killed while members stop
          cut: killed 'Stop all members'; noted restoring; fenced

        - name: Killed while data is replaced, which continues on the hosts
          cut: slow; killed_inside; noted restoring; fenced; all_data old; go_on; all_data new

        - name: Killed while data is replaced, on one host before the others
          cut: |
            slow; begin 'Restore the member'; await waits; on etcd-1 rm /run/tool-slow; await data new etcd-1
            sever; noted restoring; fenced; data old etcd-2; go_on

        - name: Killed while etcd is allowed to start
          cut: killed 'Let etcd start again'; all_data new

        - name: Killed while members start
          cut: killed 'Start the members'; noted starting; open

        - name: Killed before the cluster is checked
          cut: killed 'Inspect the restored cluster'; noted starting; open

        - name: A host without power while the snapshot is sent
          cut: unpowered 'Send the snapshot'; open; all_data old

        - name: A host without power while members stop
          cut: unpowered 'Stop all members'; noted restoring; fenced

        - name: A host without power while data is replaced
          cut: |
            slow; begin 'Restore the member'; await waits; {{ testbed }} power-cut {{ bed }} etcd-2
            on etcd-1 rm /run/tool-slow; on etcd-3 rm /run/tool-slow
            ended; {{ testbed }} power-on {{ bed }} etcd-2; noted restoring; fenced; data old etcd-2; data new etcd-3

        - name: Killed while data is replaced, then a rollback
          cut: slow; killed_inside; go_on; all_data new
          back: true

        - name: A host without power while data is replaced, then a rollback
          cut: |
            slow; begin 'Restore the member'; await waits; {{ testbed }} power-cut {{ bed }} etcd-2
            on etcd-1 rm /run/tool-slow; on etcd-3 rm /run/tool-slow
            ended; {{ testbed }} power-on {{ bed }} etcd-2; noted restoring; fenced
          back: true
      vars:
        case: "{{ (back if item.back | default(false) else again) | combine({
            'name': item.name,
            'prepare': interrupted ~ 'tidy; fresh\nbegun=(' ~ snapshot ~ ')\n' ~ item.cut ~ '\nnever_mixed',
            'restore': interrupted ~ ('returned' if item.back | default(false) else 'restored') ~ '; nothing_sent'}) }}"
      loop_control:
        label: "{{ item.name }}"

    - name: Other runs after an interrupted restore
      ansible.builtin.include_tasks: ../shared/case.yml
      loop:
        - name: No other run starts a member
          prepare: |
            {{ interrupted }}
            tidy; fresh; begun=({{ snapshot }}); slow; killed_inside; stays_down
          playbook: etcd.yml
          fails: true
          leaves: []
          refuses: [restore_interrupted]
          says: [./etcd-restore.yml -t etcd_rollback]

        - name: A rollback waits for a restore that still runs on a host
          playbook: etcd-restore.yml
          args: [-t, etcd_rollback, --skip-tags, etcd_pause]
          fails: true
          says: [a restore into it is still running, etcd_snapshot (process]
          restore: "{{ interrupted }}\nnoted returning; fenced; all_data old"

        - name: An interrupted rollback is finished
          prepare: "{{ interrupted }}\ngo_on; all_data old; begun=({{ rollback }}); killed 'Put the previous data back'; noted returning; fenced; never_mixed"
          playbook: etcd-restore.yml
          args: [-t, etcd_rollback]
          says: [cluster etcd has its previous data back]
          restore: "{{ interrupted }}\nreturned"

        - name: A rollback that was interrupted while members start is checked by the next run
          prepare: |
            {{ interrupted }}
            tidy; fresh; begun=({{ snapshot }}); killed 'Start the members'
            begun=({{ rollback }}); killed 'Start the members'; noted returned; open; never_mixed
          playbook: etcd-restore.yml
          args: [-t, etcd_rollback]
          says: [cluster etcd has its previous data back]
          restore: "{{ interrupted }}\nreturned"

        - name: A run then changes nothing
          leaves: []
          recap: 0

        - name: A recovery with etcd_snapshot finishes the interrupted restore
          prepare: "{{ interrupted }}\ntidy; fresh; begun=({{ snapshot }}); killed 'Stop all members'; noted restoring; all systemctl stop etcd"
          playbook: etcd-recover.yml
          args: [-e, "etcd_snapshot={{ bed_dir }}/it.db", --skip-tags, etcd_pause]
          says: [a restore of cluster etcd was interrupted, cluster etcd is restored]
          restore: "{{ interrupted }}\nrestored; nothing_sent"

        - name: A restore that was never checked does not block the next one
          prepare: |
            {{ interrupted }}
            tidy; fresh; begun=({{ snapshot }}); killed 'Inspect the restored cluster'; noted starting
            await own etcd-1 endpoint health; await own etcd-2 endpoint health; await own etcd-3 endpoint health
          playbook: etcd-restore.yml
          args: [-e, "etcd_snapshot={{ addresses[0] }}:/var/backups/etcd/other.db", --skip-tags, etcd_pause]
          says: [cluster etcd is restored, 6 keys]

        - name: Another snapshot after an interrupted restore
          prepare: |
            {{ interrupted }}
            tidy; all systemctl kill --signal=KILL etcd; all systemctl stop etcd; all rm -rf /data
            begun=({{ snapshot }}); slow; killed_inside; go_on; noted restoring; all test -d /data/etcd/member
          playbook: etcd-restore.yml
          args: [-e, "etcd_snapshot={{ addresses[0] }}:/var/backups/etcd/other.db", --skip-tags, etcd_pause]
          fails: true
          says: [-e etcd_force=restore]

        - name: etcd_force=restore replaces the interrupted restore
          playbook: etcd-restore.yml
          args: [-e, "etcd_snapshot={{ addresses[0] }}:/var/backups/etcd/other.db", -e, etcd_force=restore, --skip-tags, etcd_pause]
          says: [cluster etcd is restored, 6 keys]
          restore: "{{ interrupted }}\nnothing_sent"

        - name: A copy of a database is restored with etcd_force=unhashed
          prepare: "{{ interrupted }}\ntidy"
          playbook: etcd-restore.yml
          args: [-e, "etcd_snapshot={{ addresses[0] }}:/var/backups/etcd/copy.db", -e, etcd_force=unhashed, --skip-tags, etcd_pause]
          says: [cluster etcd is restored, 6 keys]
      loop_control:
        loop_var: case
        label: "{{ case.name }}"
