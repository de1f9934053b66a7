---
- name: Write the new root password to the members that this run does not configure
  ansible.builtin.import_tasks: ../../etcd_common/tasks/write_password.yml
  vars:
    _etcd_password_hosts: "{{ _etcd_peers.hosts | reject('in', ansible_play_hosts_all if _etcd_inventory.steps.conf else []) }}"
  when: inventory_hostname == _etcd_delegate
  # The next run of the whole role writes it there.
  ignore_unreachable: true
