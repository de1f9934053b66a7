---
# For applications on hosts that Ansible does not manage. They get the files in another way.
- name: Certify the consumer
  ansible.builtin.include_tasks:
    file: ../../etcd_common/tasks/certify.yml
    apply:
      delegate_to: localhost
      connection: local
      become: false
  vars:
    _etcd_certificate: "{{ _etcd_consumers_own.certificates[_etcd_consumers_place.number] }}"
  when: _etcd_certificate is truthy

- name: Write its endpoints
  quorum.etcd.etcd_consumer:
  module_defaults:
    quorum.etcd.etcd_consumer: "{{ _etcd_consumers_options }}"
  delegate_to: localhost
  connection: local
  become: false
