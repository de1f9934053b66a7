---
# Also after `meta: end_host` in a role of the user, which fails no host.
- name: Report that hosts are left
  ansible.builtin.fail:
    msg: >-
      no host began its turn after {{ _etcd_step.hosts | reject('in', ansible_play_hosts) | join(', ') }} had failed or left the play:
      correct that, and the same command goes on
  run_once: true
  when: not _etcd_maintain_goes_on

- name: Delete the records of this run
  quorum.etcd.etcd_reboot:
    state: finished
