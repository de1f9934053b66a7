---
# Only now, because a member that restarts with it has no connection to members with older certificates.
- name: Restrict the peer port to members
  ansible.builtin.import_tasks: configure.yml
