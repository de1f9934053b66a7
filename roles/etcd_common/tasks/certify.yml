---
# All steps for the certificate of an application.
- name: Request a certificate
  ansible.builtin.import_tasks: ../../etcd_common/tasks/request_certificate.yml
  vars: &here
    _etcd_takes_step: true

- name: Create the certificate authority
  ansible.builtin.import_tasks: ../../etcd_common/tasks/create_ca.yml
  when: _etcd_inventory.missing_authorities | length > 0

# An existing authority is left out of the options only if the run renews it.
- name: Renew the certificate authority
  ansible.builtin.import_tasks: ../../etcd_common/tasks/renew_ca.yml
  vars: *here
  when: not _etcd_certificate.ca_certificate and _etcd_certificate.ca_dir not in _etcd_inventory.missing_authorities

- name: Install the certificate
  ansible.builtin.import_tasks: ../../etcd_common/tasks/install_certificate.yml
  vars: *here
