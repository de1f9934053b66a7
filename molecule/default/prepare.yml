---
- name: Give Molecule the hosts
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Add them to its inventory, with the certificate authority where the audit expects it
      ansible.builtin.copy:
        dest: "{{ lookup('env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/inventory/hosts.yml"
        content: "{{ inventory | combine({'all': {'vars': variables}}, recursive=true) | to_nice_yaml }}"
        mode: '0600'
      vars:
        inventory: "{{ lookup('ansible.builtin.file', bed_dir ~ '/inventory.yml') | from_yaml }}"
        variables: "{{ lookup('ansible.builtin.file', bed_dir ~ '/group_vars/all.yml') | from_yaml | combine({'etcd_pki_dir': bed_dir ~ '/files/pki'}) }}"
