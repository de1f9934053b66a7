---
- name: Report the result
  ansible.builtin.debug:
    msg: "{{ _etcd_restore_proof.proof.message }}"
  run_once: true
