---
- name: A running cluster, and releases
  hosts: localhost
  gather_facts: false
  vars_files: [cases.yml]
  tasks:
    - name: Create the cluster
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: The cluster is created, and archives of our builds
          prepare: "{{ root }}/testbed/etcd/archives {{ bed_dir }}/releases"
          args: "{{ common }}"
