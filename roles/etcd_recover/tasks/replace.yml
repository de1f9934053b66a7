---
- name: Replace members
  any_errors_fatal: true
  block:
    - name: Stop and disable members
      quorum.etcd.etcd_service:
        state: stopped
        enabled: false
        force: true
      when: _etcd_recover_this.stops
      register: _etcd_recover_stopped

    # It has to serve before the data of any other member is changed.
    - name: Run force-new-cluster on the remaining member
      quorum.etcd.etcd_service:
        state: force_new_cluster
        binary: "{{ _etcd_parsed_binary }}"
      when: _etcd_recover_this.survives

    - name: Start the remaining member
      quorum.etcd.etcd_service:
        state: started
      when: _etcd_recover_this.survives and not ansible_check_mode

    - name: Rename data directories that are no longer used
      quorum.etcd.etcd_data:
        state: renamed
        wal_dir: "{{ _etcd_member.wal_dir if _etcd_member.has_wal_dir else omit }}"
        member_id: "{{ _etcd_recover_this.data.member_id | default(omit, true) }}"
        cluster_id: "{{ _etcd_recover_this.data.cluster_id | default(omit, true) }}"
        force: "{{ _etcd_recover_this.data.unreadable }}"
        predicted: ["{{ _etcd_recover_stopped }}"]
      when: _etcd_recover_this.moves
      register: _etcd_recover_aside

    # Immediately, whatever happens next.
    - name: Report where the data is kept
      ansible.builtin.debug:
        msg: >-
          {{ inventory_hostname }} keeps the data of member {{ _etcd_recover_aside.data.member_id or 'unknown' }}
          in {{ [_etcd_recover_aside.data.moved_to, _etcd_recover_aside.data.wal_moved_to] | select | join(' and ') }}
      when: _etcd_recover_this.moves and (_etcd_recover_aside.data.moved_to or _etcd_recover_aside.data.wal_moved_to) is truthy

    # One by one. Each removal is checked again with the current state of the cluster.
    - name: Remove lost members from the cluster
      quorum.etcd.etcd_member:
        state: absent
        id: "{{ item.id }}"
        cluster_id: "{{ item.cluster_id }}"
        force: "{{ item.forced }}"
        endpoints: "{{ _etcd_inventory.hosts[item.speaker].endpoints }}"
        login_password: "{{ hostvars[item.speaker].etcd_root_password | default(_etcd_parsed_root_password, true) }}"
      loop: "{{ _etcd_recover_all.leaving }}"
      loop_control:
        label: "{{ item.label }}"
      delegate_to: "{{ item.speaker }}"
      run_once: true
