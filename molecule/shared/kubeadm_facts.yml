---
# Writes what the inspections of roles etcd_restore and etcd_recover return to facts.json in `directory`, by host and task.
- name: Record the facts of static pods
  hosts: etcd
  gather_facts: false
  tasks:
    - name: Read the inventory
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_common
        tasks_from: inventory.yml
        public: true
      vars:
        _etcd_role: etcd_restore

    - name: Inspect the host and its cluster
      quorum.etcd.etcd_info:
        log: true
        usage: "{{ item == 'restore' and inventory_hostname == ansible_play_hosts[0] }}"
        logins: "{{ item == 'recover' }}"
        hash: "{{ item == 'compare' }}"
      module_defaults:
        quorum.etcd.etcd_info: "{{ _etcd_info_options }}"
      loop: [cluster, restore, recover, compare]
      register: inspected

    - name: Inspect the control plane
      quorum.etcd.etcd_kubernetes:
      register: control_plane

    - name: Verify the snapshot
      quorum.etcd.etcd_snapshot:
        state: verified
        path: "{{ directory }}/saved.db"
      delegate_to: localhost
      connection: local
      register: verified

    - name: Write the results  # noqa: run-once[task]
      ansible.builtin.copy:
        dest: "{{ directory }}/facts.json"
        mode: '0644'
        content: |
          { {% for host in ansible_play_hosts %}"{{ host }}": {
            {% for result in hostvars[host].inspected.results %}"{{ result.item }}": {"etcd": {{ result.etcd | to_json }} },{% endfor %}
            {% if loop.first %}"verify_good": {{ verified | to_json }},{% endif %}
            "control_plane": {{ hostvars[host].control_plane | to_json }}
          }{{ '' if loop.last else ',' }}{% endfor %} }
      delegate_to: localhost
      connection: local
      run_once: true
