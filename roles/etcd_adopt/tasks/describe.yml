---
- name: Inspect the host
  ansible.builtin.import_tasks: inspect.yml

- name: Note how Ansible connects to it
  ansible.builtin.set_fact:
    _etcd_adopt_connection: "{{ dict(_etcd_adopt_set | zip(_etcd_adopt_set | map('extract', hostvars[inventory_hostname]))) }}"
  vars:
    _etcd_adopt_set: "{{ _etcd_adopt_connection_variables | select('in', hostvars[inventory_hostname]) | list }}"

- name: Write the inventory
  quorum.etcd.etcd_adopt:
    state: described
    dest: "{{ [lookup('ansible.builtin.env', 'PWD'), etcd_adopt_inventory | default('etcd-adopted.yml', true) | expanduser] | path_join }}"
    read: {observed: _etcd_adopt_instances, connections: _etcd_adopt_connection}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_adopt_described

- name: Show what was found
  ansible.builtin.debug:
    msg: "{{ _etcd_adopt_described.report }}"
  run_once: true
