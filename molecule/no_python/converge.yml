---
- name: Create the hosts
  ansible.builtin.import_playbook: ../shared/create.yml

- name: A cluster on hosts without Python
  hosts: localhost
  gather_facts: false
  vars:
    password: Molecule.Root.7
    # All places where a run could leave files. sudo itself records its first use, and systemd makes etcd's private /tmp.
    find: >-
      find /tmp /var/tmp /home/admin ! -name .sudo_as_admin_successful ! -regex ".*/systemd-private-[^/]*-etcd.service-[^/]*\(/tmp\)?"
  tasks:
    - name: There is no Python
      ansible.builtin.shell:
        cmd: |
          {{ prelude }}
          for host in etcd-1 etcd-2 etcd-3; do
            found=$(on $host find / -xdev -name '*python*' ! -type d -perm /111)
            [[ -z $found ]] || { echo "$host has $found" >&2; exit 1; }
          done
        executable: /bin/bash
      changed_when: false

    # The processes and files are searched continuously. The executable's own path must be found too.
    - name: Create
      ansible.builtin.include_tasks: ../shared/step.yml
      vars:
        step:
          name: Root, and a user who may become root, create the cluster
          inventory: |
            etcd: {hosts: {'{{ addresses[1] }}': {ansible_user: admin}, '{{ addresses[2] }}': {ansible_user: admin}}}
          set: {etcd_root_password: "{{ password }}"}
          settings: {ANSIBLE_STDOUT_CALLBACK: quorum.etcd.brief, QUORUM_ETCD_PROGRESS_INTERVAL: 0}
          lines: 25
          prepare: |
            for host in etcd-1 etcd-2; do
              on $host sh -c 'mkdir -m 700 /run/seen; echo "$0" >/run/seen/secret; echo /.ansible/quorum.etcd/ >/run/seen/executable' '{{ password }}'
              on $host sh -c '{{ find }} | sort >/run/seen/before'
              on $host systemd-run --quiet --unit seen sh -c 'cd /run/seen; while [ ! -e stop ]; do
                grep -zhsoF -f secret -f executable /proc/[0-9]*/cmdline | tr "\0" "\n" >>processes
                grep -rlsF -f secret /tmp /var/tmp /root /home >>files
                sleep 0.01
              done'
            done
          proves: |
            for host in etcd-1 etcd-2; do
              on $host touch /run/seen/stop
              await on $host sh -c '! systemctl is-active --quiet seen'
              on $host grep -qF -f /run/seen/executable /run/seen/processes || { echo "$host: no process seen" >&2; exit 1; }
              on $host sh -c 'cd /run/seen; sort -u files; [ ! -s files ] && ! grep -F -f secret processes'
              on $host sh -c '! journalctl --no-pager --output cat | grep -F -f /run/seen/secret'
              # Only etcd's password file contains it.
              [[ $(on $host grep -rlsF -f /run/seen/secret /etc /var /home /root /tmp /opt /usr/local) == /etc/etcd/etcd.pass ]]
              on $host sh -c '{{ find }} | sort | diff /run/seen/before -'
              [[ $(on $host find /root/.ansible ! -name '.seen.*' -printf '%P %U %m,') =~ ^' 0 700,quorum.etcd 0 700,quorum.etcd/'[0-9a-f]{64}' 0 700,'$ ]]
            done

    - name: Run again
      ansible.builtin.include_tasks: ../shared/step.yml
      loop:
        - name: A second run as a user who may become root changes nothing
          in_test_all: check mode in the audit before
          args: [-e, ansible_user=admin]
          recap: 0
          leaves: []
          proves: for host in etcd-1 etcd-2; do on $host sh -c '{{ find }} | sort | diff /run/seen/before -'; done
      loop_control:
        loop_var: step
        label: "{{ step.name }}"

- name: One module on hosts without and with Python
  hosts: localhost
  gather_facts: false
  vars_files: [cases.yml]
  tasks:
    - name: Add a host with Python
      ansible.builtin.command: "{{ testbed }} add {{ bed }} --flavour debian-12"
      changed_when: true

    - name: Call
      ansible.builtin.include_tasks: ../shared/case.yml
      loop: "{{ cases }}"
      loop_control:
        loop_var: case
        label: "{{ case.name }}"
