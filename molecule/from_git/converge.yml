---
- name: Create the hosts
  ansible.builtin.import_playbook: ../shared/create.yml

- name: Install from git and create a cluster
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Install the collection
      ansible.builtin.command:
        cmd: "{{ root }}/.venv/bin/ansible-galaxy collection install git+file://{{ root }}"
        chdir: "{{ bed_dir }}"
      environment:
        ANSIBLE_COLLECTIONS_PATH: "{{ bed_dir }}/ansible/collections"
      changed_when: true

    - name: The first run builds once, says so, and creates the cluster
      ansible.builtin.command: "{{ playbook_dir }}/user {{ bed }} ansible-playbook quorum.etcd.etcd"
      register: first
      changed_when: true
      failed_when: first.rc != 0 or first.stderr.count('building the executable') != 1

- name: The cluster and the rest of the collection work
  hosts: localhost
  gather_facts: false
  vars:
    as_user: "{{ playbook_dir }}/user {{ bed }}"
    installed: "{{ bed_dir }}/ansible/collections/ansible_collections/quorum/etcd"
  tasks:
    - name: Three members serve a write
      ansible.builtin.shell:
        executable: /bin/bash
        cmd: |
          {{ prelude }}
          [[ $(grep -c ', started, ' <(etcdctl etcd-1 member list)) == 3 ]]
          etcdctl etcd-1 put source git
          for host in etcd-1 etcd-2 etcd-3; do [[ $(own $host get source --print-value-only) == git ]]; done
      changed_when: true

    - name: A second run builds and changes nothing
      ansible.builtin.command: "{{ as_user }} ansible-playbook quorum.etcd.etcd"
      register: second
      changed_when: false
      failed_when: second.rc != 0 or 'the executable' in second.stderr or second.stdout.count(' changed=0 ') != 3

    - name: The scripts use the same build
      ansible.builtin.command: "{{ as_user }} {{ installed }}/scripts/etcd-status"
      register: report
      changed_when: false
      failed_when: report.rc != 0 or 'the executable' in report.stderr or 'etcd-3' not in report.stdout

    - name: The alerts are where the tarball has them
      ansible.builtin.assert:
        that: "'alert:' in lookup('ansible.builtin.file', installed ~ '/extensions/prometheus/etcd.yml')"
