---
# Brings the files that `_etcd_source` selects to this machine, as they are stored: the private key never goes to a host.
- name: Fetch a part of the recording
  delegate_to: "{{ _etcd_source.host or inventory_hostname }}"
  when: _etcd_source.host != ''
  run_once: true
  check_mode: false
  block:
    - name: Gather the base and the segments
      quorum.etcd.etcd_storage:
        state: gathered
        cluster: "{{ _etcd_parsed_cluster }}"
        selection: "{{ _etcd_source.selection }}"
        dest: "{{ _etcd_gathered_there }}"
        copy_to: "{{ _etcd_parsed_backup_copy_to }}"
        damaged: "{{ _etcd_damaged | default([]) }}"
        timeout: "{{ _etcd_parsed_backup_timeout }}"
      changed_when: false
      register: _etcd_gathered  # noqa: var-naming[no-role-prefix]

    - name: Fetch them from their host
      quorum.etcd.etcd_fetch:
        src: "{{ _etcd_gathered_there }}"
        dest: "{{ _etcd_gathered_here }}"
        size: "{{ _etcd_gathered.size }}"
        sha256: "{{ _etcd_gathered.sha256 }}"
      changed_when: false
  always:
    - name: Remove their copy from the host
      quorum.etcd.etcd_send:
        dest: "{{ _etcd_gathered_there }}"
        state: absent
      changed_when: false
