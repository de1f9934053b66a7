---
- name: Read the inventory
  quorum.etcd.etcd_inventory:
    current_dir: "{{ lookup('ansible.builtin.env', 'PWD') }}"
    resolves: true
    gathers: "{{ _etcd_has_gathered is not defined }}"
    read:
      # Of every member of the run's clusters, also of hosts that are not in the run.
      hosts: ansible_play_hosts_all
      group: {variable: etcd_cluster, default: etcd}
      variables: _etcd_variables
      secrets: _etcd_secrets
      # A variable that is set only for the play would apply to some tasks and not to others.
      play: _etcd_play
      # These may be set for the play, also with another value for each host.
      each: [etcd_backup_, etcd_drill_]
      # A mistyped variable would have no effect.
      prefix: etcd_
      input: true
      run_dir: true
      as_json: {host_passwords: _etcd_host_passwords}
      selected: "{{ _etcd_configures | default(false) or _etcd_removes | default(false) or _etcd_selects | default(false) }}"
      options:
        groups: groups
        host: inventory_hostname
        play_hosts: ansible_play_hosts_all
        pki_dir: etcd_pki_dir
        targets_dir: etcd_targets_dir
        role: _etcd_role
        inventory_dir: inventory_dir
        inventory_sources: ansible_inventory_sources
        playbook_dir: playbook_dir
        file: _etcd_reads
        earlier_file: _etcd_compares
        removes: _etcd_removes
        removed_members: etcd_rm_members
        configures: _etcd_configures
        repairs: _etcd_repairs
        has_members: _etcd_has_members
        run_tags: ansible_run_tags
        only_tags: _etcd_only_tags
        skip_tags: ansible_skip_tags
        resolved: _etcd_resolved
        earlier_hosts: _etcd_inventory.hosts
        earlier_clusters: _etcd_inventory.clusters
        round: _etcd_round
        plain_peers: _etcd_plain_peers
  vars:
    # The defaults of the controller's directories are results of this task.
    _etcd_locating: true
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_inventory  # noqa: var-naming[no-role-prefix]
  tags: [always, etcd_assert]
