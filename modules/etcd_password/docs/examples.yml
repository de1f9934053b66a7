- name: Keep the password of cluster alpha beside the CA
  quorum.etcd.etcd_password:
    path: "{{ inventory_dir }}/files/pki/passwords/alpha"
    password: "{{ etcd_root_password }}"
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
