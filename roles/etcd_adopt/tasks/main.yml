---
- name: Describe the clusters
  ansible.builtin.include_tasks: describe.yml
  when: "'etcd_takeover' not in ansible_run_tags"

- name: Take the members over
  ansible.builtin.import_tasks: takeover.yml
  # Some of its tasks have the tag always.
  when: "'etcd_takeover' in ansible_run_tags"
  tags: [never, etcd_takeover]
