---
- name: Patch and reboot the hosts of a wave
  when: inventory_hostname in _etcd_step.hosts
  vars:
    _etcd_if_interrupted: >-
      This host may still hold the lock, for about 15 minutes, and have packages on hold. The same command takes them over, and goes on.
  block:
    - name: Take the lock, and move the leadership away
      quorum.etcd.etcd_reboot:
        state: prepared
      when: _etcd_maintain_goes_on
      register: _etcd_maintain_prepared

    # They inherit the tags of this role.
    - name: Run the tasks of etcd_maintain_tasks
      ansible.builtin.include_tasks: "{{ _etcd_maintain_prepared.tasks }}"
      when: _etcd_maintain_prepared.tasks | default('') is truthy

    # At the end of the play, they would come after the reboot, and without the lock.
    - name: Run their handlers
      ansible.builtin.meta: flush_handlers
      when: _etcd_maintain_prepared.tasks | default('') is truthy

    - name: Reboot if that is due, and wait until the member has caught up
      quorum.etcd.etcd_reboot:
        state: rebooted
      when: _etcd_maintain_prepared is not skipped
      register: _etcd_maintain_rebooted

    - name: Wait until the host's API server is ready
      quorum.etcd.etcd_kubernetes:
        state: ready
        timeout: "{{ _etcd_parsed_reboot_timeout }}"
      when: _etcd_maintain_rebooted.control_plane | default(false)

    - name: Run the tasks of etcd_maintain_tasks_after
      ansible.builtin.include_tasks: "{{ _etcd_maintain_prepared.tasks_after }}"
      when: _etcd_maintain_prepared.tasks_after | default('') is truthy

    - name: Run the handlers of those
      ansible.builtin.meta: flush_handlers
      when: _etcd_maintain_prepared.tasks_after | default('') is truthy

    - name: Record that the host is finished, and release the lock
      quorum.etcd.etcd_reboot:
        state: completed
      when: _etcd_maintain_prepared is not skipped
  always:
    - name: Release the lock, if the host still holds it
      quorum.etcd.etcd_reboot:
        state: released
      ignore_unreachable: true
      when: _etcd_maintain_prepared is not skipped

- name: Say whether the host has rebooted
  ansible.builtin.debug:
    msg: "{{ _etcd_maintain_rebooted.summary }}"
  when: _etcd_maintain_rebooted is not skipped
