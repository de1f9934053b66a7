---
# In check mode the member is still in the list, and its data still exists, so role etcd would predict something else.
- name: Predict the join
  ansible.builtin.debug:
    msg: "{{ inventory_hostname }} would join cluster {{ _etcd_parsed_cluster }} again, as a learner first"
  when: ansible_check_mode and _etcd_recover_this.joins
  changed_when: true

- name: Join again
  when: not ansible_check_mode
  block:
    # Role etcd inspects only the joining hosts.
    - name: Inspect the cluster again
      quorum.etcd.etcd_info:
        binary: "{{ _etcd_parsed_binary }}"
      when: _etcd_info.etcd is defined
      register: _etcd_info  # noqa: var-naming[no-role-prefix]

    - name: Let it join the existing cluster
      ansible.builtin.set_fact:
        etcd_init: existing  # noqa: var-naming[no-role-prefix]
      when: _etcd_recover_this.joins

    - name: Create the member
      ansible.builtin.include_role:
        name: quorum.etcd.etcd
        rolespec_validate: false
      vars:
        # Only this host's variables say that it joins, not those of the play.
        _etcd_play: []
        _etcd_summarizes: false
      when: _etcd_recover_this.joins
