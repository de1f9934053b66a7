---
# Initial members that start together wait for each other's answers, for a second or more. The first one does not wait, and answers the others.
- name: Start the first member of a new cluster
  quorum.etcd.etcd_service:
    state: started
    wait: false
  when: _etcd_this.starts_first and not ansible_check_mode
  register: _etcd_started_first

# With fewer forks than hosts, these run one after the other, and a member may serve only once others run: so start all before waiting for one.
- name: Start members that do not serve
  quorum.etcd.etcd_service:
    state: started
    wait: false
  when: ansible_forks < ansible_play_batch | length and not _etcd_this.serves and not _etcd_this.starts_first and not ansible_check_mode
  register: _etcd_started

- name: Start the member and wait until it serves
  quorum.etcd.etcd_service:
    state: started
    # The only member may still run at an address that its host has lost.
    force: "{{ _etcd_this.moves or 'restart' in _etcd_member.forced }}"
    predicted: "{{ [_etcd_conf | default({}), _etcd_request | default({})] if ansible_check_mode else [] }}"
  register: _etcd_service
  # A start above has reported this change already.
  changed_when: _etcd_service.changed and _etcd_started is not changed and _etcd_started_first is not changed

- name: Order the restarts, followers first and the leader last
  quorum.etcd.etcd_plan:
    state: restart
    clusters: "{{ _etcd_inventory.clusters }}"
    read: {restarts: _etcd_service}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_waves

- name: Show the restarts
  ansible.builtin.debug:
    msg: "{{ _etcd_waves.table }}"
  when: ansible_check_mode and _etcd_waves.table | length > 0
  run_once: true

- name: Restart in waves, one member of each cluster at a time
  ansible.builtin.include_tasks: restart.yml
  loop: "{{ range(_etcd_waves.wave_count) | list }}"
  loop_control:
    loop_var: _etcd_wave

- name: Configure it as a member of an existing cluster
  ansible.builtin.include_tasks: configure.yml
  vars:
    _etcd_made: true
  when: _etcd_this.founds

# Check mode has started no member that it could ask.
- name: Authenticate
  ansible.builtin.import_tasks: auth.yml
  vars:
    _etcd_speaker: >-
      {{ '' if _etcd_parsed_cluster in _etcd_plan.speakers or not _etcd_inventory.steps.auth or ansible_check_mode and not _etcd_this.founds
      else _etcd_first }}

# Last, because both log in with the new password.
- name: Move the only member, or disarm an alarm whose cause is gone
  ansible.builtin.include_tasks: settle.yml
  when: _etcd_this.moves or _etcd_this.disarms
