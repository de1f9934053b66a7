---
# A host without a certificate gets one only after the installation, which is too late to find a wrong key.
- name: Decrypt the certificate authority's key
  quorum.etcd.etcd_cert:
    state: signed
    ca_dir: "{{ _etcd_member.certificate.ca_dir }}"
    ca_key: "{{ lookup('ansible.builtin.file', _etcd_member.certificate.ca_dir ~ '/ca.key') }}"
    common_name: "{{ _etcd_member.certificate.common_name }}"
    subject_alt_names: "{{ _etcd_member.certificate.subject_alt_names }}"
  # Without a request, this only reads the authority.
  check_mode: true
  changed_when: false
  when: _etcd_this.decrypts and _etcd_inventory.steps.certify
  delegate_to: localhost
  connection: local
  become: false
  any_errors_fatal: true
  tags: [etcd_config, etcd_cert, etcd_cert_issue]

# Skipped if every member serves as configured, because it takes a login on each host, and for new clusters. Skipping the tag of another
# step must not skip it.
- name: Inspect the clusters
  ansible.builtin.include_tasks: inspect.yml
  when: not _etcd_plan.safe_to_start and _etcd_inventory.steps.starts
  tags: [always]

# The tag of a whole play may start members too, which only this task shows.
- name: Inspect the clusters in a run with a tag of another playbook
  ansible.builtin.include_tasks: inspect_to_start.yml
  when: not _etcd_plan.safe_to_start and not _etcd_inventory.steps.starts
  tags: [etcd_launch]

- name: Keep applications connected while the port changes
  ansible.builtin.include_role:
    name: quorum.etcd.etcd_consumers
    tasks_from: move.yml
    rolespec_validate: false
    apply:
      tags: [always]
  when: _etcd_moves
  tags: [always]

# A wrong password ends the run before anything is installed.
- name: Authenticate
  ansible.builtin.import_tasks: auth.yml
  vars:
    _etcd_speaker: "{{ _etcd_plan.speakers[_etcd_parsed_cluster] | default('') if _etcd_plan.installs else '' }}"
  tags: [etcd_auth]

- name: Install etcd
  ansible.builtin.include_tasks:
    file: install.yml
    apply:
      tags: [etcd_install]
  when: _etcd_this.installs
  tags: [etcd_install]
