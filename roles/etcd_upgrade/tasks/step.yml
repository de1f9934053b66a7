---
# Nothing stops before all hosts have the release, and each cluster is saved.
- name: Unpack the release on all hosts
  ansible.builtin.include_role:
    name: quorum.etcd.etcd_common
    tasks_from: install_archive.yml
    rolespec_validate: false
  vars:
    _etcd_release_version: "{{ _etcd_upgrade_this.to }}"
    _etcd_release_state: staged
  when: _etcd_upgrade_this.installs

- name: Save the clusters
  ansible.builtin.import_tasks: save.yml

- name: Upgrade members that must not run with different versions
  ansible.builtin.include_tasks: together.yml
  when: _etcd_upgrade_this.outage

- name: Upgrade in waves, one member of each cluster at a time
  ansible.builtin.include_tasks: member.yml
  loop: "{{ range(_etcd_upgrade_plan.wave_count) | list }}"
  loop_control:
    loop_var: _etcd_upgrade_wave

- name: Check the result, and plan the next step
  ansible.builtin.include_tasks: plan.yml
  vars:
    _etcd_upgrade_previous: "{{ _etcd_upgrade_plan }}"
  when: not ansible_check_mode

- name: Take the next step
  ansible.builtin.include_tasks: step.yml
  when: _etcd_upgrade_plan.acts and not ansible_check_mode
