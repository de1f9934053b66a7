---
- name: Create the hosts
  ansible.builtin.import_playbook: ../shared/create.yml

- name: Members come and go while PostgreSQL serves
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
            hosts: { {%- for member in members %} '{{ addresses[member - 1] }}': {etcd_seq: {{ member }}}, {% endfor -%} }
            vars:
              etcd_cert_validity: 90
              etcd_consumers:
                - name: pg-main
                  hosts: pg_main
                  preset: patroni
                  user: {password: "{{ password }}", readwrite: [/pg/pg-main/]}
                  certificate: {directory: /etc/patroni/etcd, owner: postgres}
                  endpoints: {format: patroni, path: /etc/patroni/config.yml}
                  check: http://127.0.0.1:8008/health
                - name: tool
                  hosts: ["{{ addresses[6] }}"]
                  user: {password: "it's $1", read: [/pg/{{ ', /old/' if password == 'Pg.First' else '' }}]}
                  certificate: {directory: /etc/tool}
                  endpoints: {path: /etc/tool/etcd.env}
                - name: proxy
                  hosts: ["{{ addresses[6] }}"]
                  preset: haproxy
                  endpoints: {format: haproxy, path: /etc/haproxy/etcd.cfg}
                  check: through_haproxy && touch /run/checked
                # Its files are on the controller.
                - name: registry
                  user: {readwrite: [/registry/]}
                  certificate: {directory: "{{ bed_dir }}/registry", cn: name}
                  endpoints: {path: "{{ bed_dir }}/registry/etcd.env"}
          pg_main: {hosts: {'{{ addresses[5] }}': , '{{ addresses[6] }}': }}
  tasks:
    - name: Add the hosts of PostgreSQL
      ansible.builtin.command: "{{ testbed }} add {{ bed }} --count 2 --flavour debian-12 --etcd clients"
      changed_when: true

    - name: Run
      ansible.builtin.include_tasks: ../shared/step.yml
      vars:
        members: "{{ item.members }}"
        password: "{{ item.password | default('Pg.First') }}"
        last_step: The next run finishes it, and renews their certificates
        own_keys: [members, password]
        step: "{{ item | combine({'inventory': clusters, 'alone': true}) }}"
      loop: "{{ cases }}"
      loop_control:
        label: "{{ item.name }}"
