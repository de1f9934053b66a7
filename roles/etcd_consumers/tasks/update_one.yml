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
    consumer: "{{ _etcd_parsed_consumers[_etcd_consumer.item.index] }}"
    login: "{{ _etcd_member.authentication }}"
    endpoints: "{{ _etcd_consumers_plan.endpoints }}"
    username: "{{ _etcd_consumers_users[_etcd_consumer.item.name] | default('') }}"
    restored_at: "{{ _etcd_consumers_restored_at }}"
  delegate_to: "{{ _etcd_consumer.item.host }}"
