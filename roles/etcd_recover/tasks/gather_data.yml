---
- name: Make one file of each member's data
  quorum.etcd.etcd_salvage:
    state: exported
    dest: "{{ _etcd_run_file }}.tar"
  when: inventory_hostname in _etcd_recover_archives
  changed_when: false
  register: _etcd_recover_exported

- name: Fetch these files
  quorum.etcd.etcd_fetch:
    src: "{{ _etcd_run_file }}.tar"
    dest: "{{ _etcd_carried }}-{{ _etcd_step.hosts.index(inventory_hostname) }}"
    size: "{{ _etcd_recover_exported.size }}"
    sha256: "{{ _etcd_recover_exported.sha256 }}"
  when: inventory_hostname in _etcd_recover_archives
  changed_when: false

- name: Send them to the host that salvages
  quorum.etcd.etcd_send:
    src: "{{ _etcd_carried }}-{{ _etcd_step.hosts.index(item) }}"
    dest: "{{ _etcd_recover_archives[item] }}"
  loop: "{{ _etcd_recover_archives | list }}"
  when: inventory_hostname == _etcd_recover_all.salvage
  changed_when: false
