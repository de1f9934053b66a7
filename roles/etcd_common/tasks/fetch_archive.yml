---
- name: Fetch the archive to this machine
  delegate_to: localhost
  connection: local
  become: false
  environment: "{{ _etcd_proxy_env }}"
  # These would otherwise come from the inventory, which may set them for all hosts.
  vars:
    ansible_become: false
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  block:
    - name: Create the directory for archives
      ansible.builtin.file:
        path: "{{ _etcd_archive.path | dirname }}"
        state: directory
        mode: '0755'

    # etcd publishes them with each release. Other servers may not have them, and some of those answer with 403.
    - name: Check whether there are checksums
      ansible.builtin.uri:
        url: "{{ _etcd_archive.checksums }}"
        status_code: [200, 403, 404]
      when: _etcd_archive.sha256 == ''
      register: _etcd_checksums  # noqa: var-naming[no-role-prefix]

    - name: Refuse an archive that cannot be verified
      ansible.builtin.fail:
        msg: >-
          the archive cannot be verified, because its server answers {{ _etcd_checksums.status }} for SHA256SUMS next to it: put that
          file there, or append #sha256=DIGEST to the URL in etcd_archive, with the digest from the SHA256SUMS of etcd's release;
          or fetch the archive yourself, and set etcd_archive to its path
      when: _etcd_checksums.status | default(200) != 200

    - name: Fetch the archive
      ansible.builtin.get_url:
        url: "{{ _etcd_archive.url }}"
        dest: "{{ _etcd_archive.path }}"
        checksum: "sha256:{{ _etcd_archive.sha256 | default(_etcd_archive.checksums, true) }}"
        mode: '0644'
        timeout: 60
      # The first host fetches it, also for the others.
      throttle: 1
