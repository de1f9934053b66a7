---
# Also after `meta: end_host` in a role of the user, which fails no host.
- name: Report that hosts are left
  ansible.builtin.fail:
    msg: >-
      {{ _etcd_step.hosts | reject('in', ansible_play_hosts) | join(', ') }} failed or left the play, so no further host has begun its turn:
      correct that, and the same command goes on. {{ inventory_hostname }} has not failed, although Ansible counts this message as its failure.
  run_once: true
  when: not _etcd_maintain_goes_on

- name: Delete the records of this run
  quorum.etcd.etcd_reboot:
    state: finished
