---
- name: Check whether the host needs the archive
  quorum.etcd.etcd_release: &release
    archive: "{{ _etcd_archive_copy }}"
    version: "{{ _etcd_release_version | default(omit, true) }}"
    series: "{{ _etcd_this.series | default(omit) }}"
    new_cluster: "{{ _etcd_this.founds | default(false) }}"
    binary: "{{ _etcd_parsed_binary }}"
    state: "{{ _etcd_release_state }}"
  check_mode: true
  changed_when: false
  when: _etcd_takes_step
  register: _etcd_release  # noqa: var-naming[no-role-prefix]

- name: Install the release
  when: _etcd_takes_step
  block:
    - name: Fetch the archive
      ansible.builtin.include_tasks: ../../etcd_common/tasks/fetch_archive.yml
      when: _etcd_release.release.unpacks and _etcd_archive.url != '' and _etcd_archive.path is not exists and not ansible_check_mode

    - name: Send the archive
      quorum.etcd.etcd_send:
        src: "{{ _etcd_archive.path }}"
        dest: "{{ _etcd_archive_copy }}"
      when: _etcd_release.release.unpacks and not ansible_check_mode
      # The copy is removed again.
      changed_when: false

    - name: Unpack the archive
      quorum.etcd.etcd_release: *release
  always:
    - name: Remove the copy of the archive
      quorum.etcd.etcd_send:
        dest: "{{ _etcd_archive_copy }}"
        state: absent
      when: _etcd_release.release.unpacks and not ansible_check_mode
      changed_when: false
