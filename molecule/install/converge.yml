---
- name: Hosts without etcd
  hosts: localhost
  gather_facts: false
  vars_files: [cases.yml]
  vars:
    archive: "{{ bed_dir }}/web/etcd-v3.6-linux.tar.gz"
    # This machine's address in the network of the hosts, which no other scenario uses.
    server: "{{ addresses[0] | regex_replace('[0-9]+$', '1') }}"
    # Packs the directory with the files of a wrong archive.
    pack: "tar --create --gzip --file {{ archive }} --directory {{ bed_dir }} etcd-linux"
    # On each host another cluster with one member.
    only: |
      all:
        vars:
          ansible_user: root
          ansible_ssh_private_key_file: {{ bed_dir }}/key
          ansible_ssh_common_args: -F {{ bed_dir }}/ssh_config
        children:
          etcd: {hosts: {'{{ addresses[number] }}': {etcd_seq: {{ number + 1 }}}}}
  tasks:
    - name: Install
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        number: "{{ item.host }}"
        own_keys: [host]
        case: "{{ item | combine({'inventory': only, 'alone': true}) }}"
      loop: "{{ cases }}"
      loop_control:
        label: "{{ item.name }}"
