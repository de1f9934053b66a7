---
# A description has no inventory of members to check yet.
- name: Check the command line
  quorum.etcd.etcd_inventory:
    role: etcd_adopt
    groups: {}
    hosts: {}
    play_hosts: []
    read:
      input: true
      options: {run_tags: ansible_run_tags, skip_tags: ansible_skip_tags}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  when: "'etcd_takeover' not in ansible_run_tags"
  tags: [always]

- name: Describe the clusters
  ansible.builtin.include_tasks: describe.yml
  when: "'etcd_takeover' not in ansible_run_tags"

- name: Take the members over
  ansible.builtin.import_tasks: takeover.yml
  # Some of its tasks have the tag always.
  when: "'etcd_takeover' in ansible_run_tags"
  tags: [never, etcd_takeover]
