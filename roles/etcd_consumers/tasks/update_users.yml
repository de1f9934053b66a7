---
# With a previous password, this changes that of root too.
- name: Create or change the users and roles of applications
  when: inventory_hostname in _etcd_step.hosts
  tags: [etcd_auth]
  block:
    - name: Authenticate
      ansible.builtin.import_tasks: ../../etcd_common/tasks/authenticate.yml
      delegate_to: "{{ _etcd_host }}"
      vars:
        _etcd_host: "{{ _etcd_consumers_delegate or inventory_hostname }}"
      when: _etcd_member.authentication

    - name: Write the new root password
      ansible.builtin.import_tasks: ../../etcd_common/tasks/write_password.yml
      when: _etcd_parsed_root_password_previous is truthy
      # The next run of role etcd writes it there.
      ignore_unreachable: true
      # Otherwise such a host would end a removal, which has any_errors_fatal.
      ignore_errors: true  # noqa: ignore-errors

    - name: Fail if it was not written to a host that is up
      ansible.builtin.fail:
        msg: "the root password was not written to {{ _etcd_left | join(', ') }}: correct the error, then run the same command again"
      vars:
        _etcd_left: "{{ _etcd_password_written.results | select('reachable') | select('failed') | map(attribute='item') }}"
      when: _etcd_parsed_root_password_previous is truthy and _etcd_left is truthy
