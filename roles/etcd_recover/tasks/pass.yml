---
- name: Pause before the first change
  ansible.builtin.pause:
    seconds: 3
  when: _etcd_recover_all.passes == 0 and not ansible_check_mode
  tags: [etcd_pause]

- name: Repair logins
  ansible.builtin.include_tasks: logins.yml
  when: _etcd_recover_this.repairs_logins or _etcd_recover_this.resets_password

- name: Start members that do not serve
  quorum.etcd.etcd_service:
    state: started
  when: _etcd_recover_this.starts
  # A member that does not start is replaced in the next pass, or reported.
  ignore_errors: true
  register: _etcd_recover_started

- name: Replace members
  ansible.builtin.include_tasks: replace.yml
  when: _etcd_recover_all.stop | length > 0

# Last, so that the alarm remains while any member may have wrong data.
- name: Disarm alarms
  quorum.etcd.etcd_maintenance:
    endpoints: "{{ _etcd_inventory.hosts[item.host].endpoints }}"
    login_password: "{{ hostvars[item.host].etcd_root_password | default(_etcd_parsed_root_password, true) }}"
    disarm: [CORRUPT]
  loop: "{{ _etcd_recover_all.disarm }}"
  loop_control:
    label: "{{ item.cluster }}"
  delegate_to: "{{ item.host }}"
  run_once: true
  any_errors_fatal: true

- name: Free space
  quorum.etcd.etcd_maintenance:
    endpoints: "{{ _etcd_inventory.hosts[item.host].endpoints }}"
    login_password: "{{ hostvars[item.host].etcd_root_password | default(_etcd_parsed_root_password, true) }}"
    compact: true
    defragment: true
    space: "{{ _etcd_recover_all.disks[item.cluster] }}"
    disarm: [NOSPACE]
    quota: "{{ _etcd_inventory.hosts[item.host].quota }}"
  loop: "{{ _etcd_recover_all.space }}"
  loop_control:
    label: "{{ item.cluster }}"
  delegate_to: "{{ item.host }}"
  run_once: true
  any_errors_fatal: true

- name: Join again
  ansible.builtin.include_tasks: join.yml
  when: _etcd_recover_all.join | length > 0

- name: Inspect again
  ansible.builtin.include_tasks: look.yml
  vars:
    _etcd_recover_last: "{{ _etcd_recover_all }}"
  when: not ansible_check_mode

# A member that does not start is replaced in the next pass, and space is freed once all members serve. After five passes the plan has no
# steps left.
- name: Continue
  ansible.builtin.include_tasks: pass.yml
  when: _etcd_recover_all.acts and not ansible_check_mode
