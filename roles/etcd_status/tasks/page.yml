---
- name: Write the page
  ansible.builtin.copy:
    content: "{{ _etcd_status_page }}"
    dest: "{{ _etcd_parsed_status_html }}"
    mode: '0644'
  vars:
    # The default is in the user's home, which may be read-only, as in a container.
    ansible_remote_tmp: "{{ lookup('ansible.builtin.config', 'ANSIBLE_HOME') }}/tmp"
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  when: _etcd_status_page is truthy
