---
- name: Create the hosts
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Install and build what the scenario needs, unless molecule/run has
      ansible.builtin.command: "{{ root }}/molecule/needs {{ lookup('env', 'MOLECULE_SCENARIO_NAME') }}"
      when: not lookup('env', 'PREPARED')
      changed_when: true

    - name: Remove old hosts
      ansible.builtin.command: "{{ shared }}/down {{ bed }}"
      changed_when: true

    - name: Create the hosts
      ansible.builtin.command: "{{ testbed }} up {{ bed }} --flavour {{ flavour }} --etcd {{ etcd }} {{ lookup('env', 'HOSTS') }}"
      changed_when: true

    # Hashes of passwords take long by design, which slows down every login.
    - name: Use a fast hash for passwords, and the scenario's root password if it names one
      ansible.builtin.shell: |
        mkdir {{ bed_dir }}/group_vars
        echo 'etcd_config_extra: {bcrypt-cost: 4}' >{{ bed_dir }}/group_vars/all.yml
        [ -z "${ROOT_PASSWORD-}" ] || echo "etcd_root_password: $ROOT_PASSWORD" >>{{ bed_dir }}/group_vars/all.yml
      changed_when: true
