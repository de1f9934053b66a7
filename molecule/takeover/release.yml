---
- name: "Create new hosts, and a cluster on them with {{ release }}"
  ansible.builtin.shell: |
    set -eu
    [ "${PREPARED-}" ] || {{ root }}/molecule/needs takeover
    {{ shared }}/down {{ bed }}
    {{ testbed }} up {{ bed }} --flavour {{ flavour }} --etcd {{ etcd }}
    {{ root }}/testbed/releases/install {{ release }} {{ bed }}
  changed_when: true

- name: Take the steps
  ansible.builtin.include_tasks: ../shared/step.yml
  loop: "{{ steps }}"
  loop_control:
    loop_var: step
    label: "{{ step.name }}"
