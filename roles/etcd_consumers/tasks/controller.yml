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
    _etcd_certificate: "{{ _etcd_consumers_own.certificates[_etcd_consumer.number] }}"
  when: _etcd_certificate is truthy

- name: Write its endpoints
  quorum.etcd.etcd_consumer:
    consumer: "{{ _etcd_parsed_consumers[_etcd_consumer.index] }}"
    login: "{{ _etcd_member.authentication }}"
    endpoints: "{{ _etcd_consumers_plan.endpoints }}"
    username: "{{ _etcd_consumers_users[_etcd_consumer.name] | default('') }}"
  delegate_to: localhost
  connection: local
  become: false
