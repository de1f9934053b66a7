---
- name: Remove the packages
  ansible.builtin.package:
    # The default also stands for the names in other distributions.
    name: "{{ _etcd_parsed_packages + (['etcd', 'etcdctl', 'etcdutl'] if _etcd_parsed_packages == ['etcd-server', 'etcd-client'] else []) }}"
    state: absent
  when: inventory_hostname in _etcd_step.hosts
  tags: [etcd_pkg]
