---
with_facts: "@{{ root }}/molecule/projects/facts.yml"

steps:
  - name: Addresses come from facts, and apt's hooks are told to restart nothing
    prepare: |
      on etcd-1 sh -c 'echo "DPkg::Post-Invoke {\"env >/root/hook\";};" >/etc/apt/apt.conf.d/99hook'
    args: [-e, "{{ with_facts }}"]
    proves: on etcd-1 grep -x NEEDRESTART_SUSPEND=1 /root/hook

  - name: Those of hosts outside of the run are gathered too, and a tag still selects its part
    args: [-e, "{{ with_facts }}", -l, "{{ addresses[1] }}", -t, etcd_cert, -e, etcd_quota_backend_bytes=3GiB]
    recap: 0
    unaudited: &unchanged no member has changed

  - name: A tag of the user's still selects the whole role
    prepare: |
      on etcd-2 systemctl stop etcd
      echo '- {hosts: etcd, roles: [{role: quorum.etcd.etcd, tags: mine}]}' >{{ bed_dir }}/site.yml
    playbook: "{{ bed_dir }}/site.yml"
    args: [-e, "{{ with_facts }}", -t, mine, -l, "{{ addresses[1] }}"]

  - name: Only the host that is down lacks its facts
    prepare: "{{ root }}/testbed/hosts power-cut {{ bed }} etcd-1"
    playbook: etcd-status.yml
    args: [-e, "{{ with_facts }}"]
    fails: true
    refuses: [unrendered_variable]
    says: ["of {{ addresses[0] }} cannot be rendered", set the value itself for these hosts]
    restore: "{{ root }}/testbed/hosts power-on {{ bed }} etcd-1; await own etcd-1 endpoint health"

  - name: A safeguard in the defaults of the user's role
    prepare: |
      mkdir -p {{ bed_dir }}/roles/mine/{defaults,tasks}; cd {{ bed_dir }}
      echo 'etcd_safeguard: true' >roles/mine/defaults/main.yml
      echo '- include_role: {name: quorum.etcd.etcd_remove}' >roles/mine/tasks/main.yml
      echo '- {hosts: etcd, gather_facts: false, roles: [mine]}' >site.yml
    playbook: "{{ bed_dir }}/site.yml"
    fails: true
    refuses: [play_variable]
    says: [etcd_safeguard in the defaults]

  - name: A tag of the user's selects only the status
    prepare: |
      echo '- {import_playbook: quorum.etcd.etcd_status, tags: etcd_health}' >{{ bed_dir }}/site.yml
    playbook: "{{ bed_dir }}/site.yml"
    args: [-t, etcd_health]
    says: [leader]
    omits: [there is no tag, /diagnos]
    unaudited: *unchanged

  - name: A safeguard beside a playbook below playbooks/
    prepare: |
      mkdir -p {{ bed_dir }}/playbooks/db/group_vars; cd {{ bed_dir }}/playbooks/db
      echo 'etcd_safeguard: true' >group_vars/etcd.yml
      echo '- {hosts: etcd, roles: [quorum.etcd.etcd]}' >site.yml
    playbook: etcd-rm.yml
    fails: true
    refuses: [variables_not_loaded]
    leaves: []
    says: [which set etcd_safeguard for these hosts, "ANSIBLE_PLAYBOOK_DIR={{ bed_dir }}/playbooks/db"]
    restore: rm -r {{ bed_dir }}/playbooks
