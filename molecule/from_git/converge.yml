---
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
