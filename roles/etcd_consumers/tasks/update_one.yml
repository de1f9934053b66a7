---
- name: Certify the consumer
  ansible.builtin.include_tasks:
    file: ../../etcd_common/tasks/certify.yml
    apply:
      delegate_to: "{{ _etcd_consumer.item.host }}"
  vars:
    _etcd_certificate: "{{ _etcd_consumers_own.certificates[_etcd_consumer.item.number] }}"
  when: _etcd_consumer.certify

- name: Write its endpoints, and let it read them
  quorum.etcd.etcd_consumer:
    restored_at: "{{ _etcd_consumers_restored_at }}"
  module_defaults:
    quorum.etcd.etcd_consumer: "{{ _etcd_consumers_options }}"
  delegate_to: "{{ _etcd_consumer.item.host }}"
