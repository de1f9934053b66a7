---
# The steps of the plan. The includes have the tag always, because skipping the tag of one step must not skip the others; each task in
# them has its own tags.
- name: Show the plan
  ansible.builtin.import_tasks: show.yml
  tags: [always]

- name: Check whether the hosts of new members are ready for etcd
  ansible.builtin.include_role:
    name: quorum.etcd.etcd_status
    tasks_from: preflight.yml
    rolespec_validate: false
    apply:
      tags: [always]
  vars:
    _etcd_preflight_reaction: "{{ _etcd_parsed_preflight }}"
  when: _etcd_parsed_preflight != 'skip' and _etcd_info.etcd.data.state == 'absent'
  tags: [always]

- name: Prepare the host
  ansible.builtin.include_tasks: prepare.yml
  when: _etcd_plan.prepares or _etcd_moves
  tags: [always]

# Before anything is written, so that a wrong password ends the run here. Clusters that do not run yet: see launch.yml.
- name: Authenticate
  ansible.builtin.import_tasks: auth.yml
  vars:
    _etcd_speaker: "{{ '' if _etcd_plan.installs else _etcd_plan.speakers[_etcd_parsed_cluster] | default('') }}"
  tags: [etcd_auth]

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  tags: [etcd_config, etcd_conf]

# A separate task, so that skipping one of these tags does not skip the configuration.
- name: Write directories and environment
  quorum.etcd.etcd_conf:
    directories: "{{ _etcd_directories }}"
    files: "{{ _etcd_member.configuration.files }}"
  when: not _etcd_inventory.steps.conf
  tags: [never, etcd_dir, etcd_env, etcd_cert, etcd_cert_issue, etcd_cert_copy, etcd_member]

- name: Bring the member into service
  ansible.builtin.import_tasks: serve.yml
