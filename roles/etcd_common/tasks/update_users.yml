---
# For the users of applications. With a previous password, it changes that of root too.
- name: Authenticate
  ansible.builtin.import_tasks: ../../etcd_common/tasks/authenticate.yml
  vars:
    _etcd_delegate: "{{ inventory_hostname }}"
  when: _etcd_member.authentication

- name: Write the new root password
  ansible.builtin.import_tasks: ../../etcd_common/tasks/write_password.yml
  when: _etcd_parsed_root_password_previous is truthy
  # The next run of role etcd writes it there.
  ignore_unreachable: true
