---
# The last step says how to put this data into use.
- name: Make new data directories beside the old ones
  vars:
    _etcd_salvaged: "{{ _etcd_recover_all.salvaged }}"
  any_errors_fatal: true
  block:
    - name: Bring the salvaged snapshot to the hosts
      ansible.builtin.import_tasks: gather_snapshot.yml

    - name: Make the repaired data
      quorum.etcd.etcd_snapshot:
        state: restored
        path: "{{ _etcd_lent }}"
        bump_revision: "{{ _etcd_parsed_restore_bump }}"
        binary: "{{ _etcd_parsed_binary }}"
      module_defaults:
        quorum.etcd.etcd_snapshot: "{{ _etcd_recover_all.repaired[inventory_hostname] | default({}) }}"
      when: inventory_hostname in _etcd_recover_all.repaired
  always:
    - name: Remove the copies
      quorum.etcd.etcd_send:
        dest: "{{ _etcd_lent }}"
        state: absent
      when: inventory_hostname in _etcd_recover_all.repaired
      changed_when: false
