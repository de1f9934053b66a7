---
- name: Reset the password of root
  when: inventory_hostname in _etcd_step.hosts
  any_errors_fatal: true
  block:
    # Without a login, it cannot check the other members. The plan has done that.
    - name: Stop the member
      quorum.etcd.etcd_service:
        state: stopped
        force: true

    - name: Set the password of root with a temporary certificate
      quorum.etcd.etcd_service:
        state: password_reset

  always:
    - name: Start the member again
      quorum.etcd.etcd_service:
        state: started

- name: Write the new root password
  ansible.builtin.import_tasks: ../../etcd_common/tasks/write_password.yml
  when: inventory_hostname in _etcd_step.hosts
