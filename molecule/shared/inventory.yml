---
all:
  hosts:
    localhost:
      ansible_connection: local
      ansible_python_interpreter: "{{ ansible_playbook_python }}"
  vars:
    root: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
    bed: "{{ lookup('env', 'BED') or 'molecule-' ~ lookup('env', 'MOLECULE_SCENARIO_NAME') | replace('_', '-') }}"
    etcd: "{{ lookup('env', 'ETCD') or 'package' }}"
    flavour: "{{ lookup('env', 'FLAVOUR') or 'debian-13' }}"
    testbed: "{{ root }}/testbed/hosts"
    shared: "{{ root }}/molecule/shared"
    # What `testbed/hosts dir` prints, without a process for each use.
    bed_dir: "{{ lookup('env', 'QUORUM_ETCD_BEDS') or '/var/lib/quorum.etcd/beds' }}/{{ bed }}"
    addresses: "{{ lookup('ansible.builtin.file', bed_dir ~ '/hosts.json') | from_json | map(attribute='address') }}"
    # The facts of the hosts after the last case that has compared them.
    after: "{{ lookup('ansible.builtin.file', bed_dir ~ '/after', rstrip=false).splitlines() }}"
    # The beginning of the scenarios' shell commands.
    prelude: |
      . {{ shared }}/prelude.sh {{ bed_dir }}
    runner: "{{ root }}/target/debug/etcd-cases {{ bed_dir }}"
