- name: Make a snapshot from the data of a single member that does not start
  quorum.etcd.etcd_salvage:
    data_dir: /var/lib/etcd
    dest: /var/backups/etcd/salvaged
  register: salvaged

- name: Show how far it can be trusted
  ansible.builtin.debug:
    msg: "{{ salvaged.etcd.lines }}"
