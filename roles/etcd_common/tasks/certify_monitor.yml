---
# `_etcd_scraper` is a result of etcd_monitor with its host, and one of its certificates.
- name: Certify a monitoring server
  delegate_to: "{{ _etcd_scraper.0.item }}"
  become: "{{ not _etcd_on_controller | default(false) }}"
  block:
    - name: Certify the server
      ansible.builtin.include_tasks: ../../etcd_common/tasks/certify.yml
      vars:
        _etcd_certificate: "{{ _etcd_scraper.1 }}"
