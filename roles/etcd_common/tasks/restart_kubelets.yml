---
- name: Restart the kubelets
  quorum.etcd.etcd_kubernetes:
    state: kubelet_restarted
  loop: "{{ _etcd_nodes }}"
  delegate_to: "{{ item }}"
  # A node that is down or broken must not keep the run from finishing. The next task names it.
  ignore_unreachable: true
  ignore_errors: true
  any_errors_fatal: false
  register: _etcd_kubelets  # noqa: var-naming[no-role-prefix]

- name: Name the nodes that are left
  ansible.builtin.debug:
    msg: "the kubelet of {{ _etcd_left | join(', ') }} was not restarted: run systemctl restart kubelet there, unless it boots anyway"
  vars:
    _etcd_left: "{{ _etcd_kubelets.results | rejectattr('actions', 'defined') | map(attribute='item') }}"
  when: _etcd_left is truthy
