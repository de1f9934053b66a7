---
- name: Continue with the next round, unless a host has failed
  ansible.builtin.include_tasks: round.yml
  when: ansible_play_hosts | length == ansible_play_hosts_all | length
