---
# Brings `_etcd_source` from its host to this machine, as it is stored: the private key never goes to a host.
- name: Fetch the source from its host
  delegate_to: "{{ _etcd_source.host }}"
  run_once: true
  check_mode: false
  block:
    - name: Make one file of it
      quorum.etcd.etcd_storage:
        state: exported
        source: "{{ _etcd_source }}"
        dest: "{{ _etcd_run_file }}.tar"
      module_defaults:
        quorum.etcd.etcd_storage: "{{ _etcd_storage_options }}"
      changed_when: false
      register: _etcd_exported  # noqa: var-naming[no-role-prefix]

    - name: Fetch that file
      quorum.etcd.etcd_fetch:
        src: "{{ _etcd_exported.path }}"
        dest: "{{ _etcd_carried }}{{ _etcd_part.index | default('') }}"
        size: "{{ _etcd_exported.size }}"
        sha256: "{{ _etcd_exported.sha256 }}"
      changed_when: false
  always:
    - name: Remove its copy from the host
      quorum.etcd.etcd_send:
        dest: "{{ _etcd_run_file }}.tar"
        state: absent
      changed_when: false
