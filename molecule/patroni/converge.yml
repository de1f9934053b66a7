---
- name: Endpoints go away while PostgreSQL serves
  hosts: localhost
  gather_facts: false
  vars_files: [cases.yml]
  vars:
    # `members` are the hosts of the cluster.
    clusters: |
      all:
        vars:
          ansible_user: root
          ansible_ssh_private_key_file: {{ bed_dir }}/key
          ansible_ssh_common_args: -F {{ bed_dir }}/ssh_config
        children:
          etcd:
            hosts: { {%- for member in item.members %} '{{ addresses[member - 1] }}': {etcd_seq: {{ member }}}, {% endfor -%} }
            vars:
              etcd_port: {{ item.port | default(2379) }}
              etcd_heartbeat_interval: {{ item.heartbeat | default(100) }}
              etcd_consumers:
                - name: pg-main
                  hosts: pg_main
                  preset: patroni
                  user: {password: Pg.First, readwrite: [/pg/pg-main/]}
                  certificate: {directory: /etc/patroni/etcd, owner: postgres}
                  endpoints: {format: patroni, path: /etc/patroni/config.yml}
          pg_main: {hosts: {'{{ addresses[2] }}': }}
  tasks:
    - name: Add the host of PostgreSQL
      ansible.builtin.command: "{{ testbed }} add {{ bed }} --flavour debian-12 --etcd clients"
      changed_when: true

    - name: Add a host for a third member
      ansible.builtin.command: "{{ testbed }} add {{ bed }} --etcd 3.6"
      changed_when: true

    - name: Run
      ansible.builtin.include_tasks: ../shared/step.yml
      vars:
        own_keys: [heartbeat, members, port]
        step: "{{ item | combine({'inventory': clusters, 'alone': true}) }}"
      loop: "{{ cases }}"
      loop_control:
        label: "{{ item.name }}"
