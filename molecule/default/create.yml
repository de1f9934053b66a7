---
- name: Create the hosts
  ansible.builtin.import_playbook: ../shared/create.yml

- name: Give Molecule the hosts
  hosts: localhost
  gather_facts: false
  tasks:
    # The leader must not change by itself, even on a busy machine.
    - name: Begin with three members, and a long election timeout
      ansible.builtin.shell:
        executable: /bin/bash
        cmd: |
          {{ prelude }}
          members 1 2 3
          echo 'etcd_election_timeout: 5000' >>{{ bed_dir }}/group_vars/all.yml
      changed_when: true

    - name: Add them to its inventory, with the certificate authority where the audit expects it
      ansible.builtin.copy:
        dest: "{{ lookup('env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/inventory/hosts.yml"
        content: "{{ inventory | combine({'all': {'vars': variables}}, recursive=true) | to_nice_yaml }}"
        mode: '0600'
      vars:
        inventory: "{{ lookup('ansible.builtin.file', bed_dir ~ '/inventory.yml') | from_yaml }}"
        variables: "{{ lookup('ansible.builtin.file', bed_dir ~ '/group_vars/all.yml') | from_yaml | combine({'etcd_pki_dir': bed_dir ~ '/files/pki'}) }}"
