---
# With fewer forks than hosts, these run one after the other, and a member may serve only once others run: so start all before waiting for one.
- name: Start members that do not serve
  quorum.etcd.etcd_service:
    state: started
    wait: false
    force: "{{ 'restart' in _etcd_member.forced }}"
  when: inventory_hostname in _etcd_step.hosts
