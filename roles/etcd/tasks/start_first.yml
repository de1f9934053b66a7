---
# Initial members that start together wait for each other's answers, for a second or more. The first one does not wait, and answers the others.
- name: Start the first member of a new cluster
  quorum.etcd.etcd_service:
    state: started
    wait: false
    force: "{{ 'restart' in _etcd_member.forced }}"
  when: inventory_hostname in _etcd_step.hosts
