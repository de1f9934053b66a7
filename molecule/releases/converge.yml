---
- name: Upgrades
  hosts: localhost
  gather_facts: false
  vars_files: [cases.yml]
  vars:
    writer: [etcd-1, etcd-2, etcd-3]
  tasks:
    - name: Start the writes
      ansible.builtin.command: "{{ runner }} start-writer {{ writer[0] }}"
      changed_when: true

    - name: Upgrade
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: "{{ {'playbook': 'etcd-upgrade.yml'} | combine(item) }}"
      loop: "{{ upgrades }}"
      loop_control:
        label: "{{ item.name }}"

    - name: Stop the writes
      ansible.builtin.command: "{{ runner }} stop-writer {{ writer[0] }}"
      changed_when: true

    - name: Upgrade without a running cluster
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: "{{ {'playbook': 'etcd-upgrade.yml'} | combine(item) }}"
      loop: "{{ outages }}"
      loop_control:
        label: "{{ item.name }}"

    - name: Start writes again
      ansible.builtin.command: "{{ runner }} start-writer {{ writer[0] }}"
      changed_when: true

    - name: Downgrade
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: "{{ {'playbook': 'etcd-upgrade.yml'} | combine(item) }}"
      loop: "{{ downgrades }}"
      loop_control:
        label: "{{ item.name }}"

    - name: Stop these writes
      ansible.builtin.command: "{{ runner }} stop-writer {{ writer[0] }}"
      changed_when: true
