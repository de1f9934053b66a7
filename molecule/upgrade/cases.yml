---
upgraded: [revision, process, /opt/etcd, /usr/local/bin/etcd, /etc/systemd/system/etcd.service]

steps:
  - name: Packages are installed, and the cluster is created
    prepare: "{{ root }}/testbed/etcd/archives {{ bed_dir }}/releases"
    # The leader must not change by itself, even on a busy machine.
    set: {etcd_election_timeout: 5000}
    # Without progress, because its lines depend on the load of the machine.
    settings: {ANSIBLE_STDOUT_CALLBACK: quorum.etcd.brief, QUORUM_ETCD_PROGRESS_INTERVAL: 0}
    says: [Install the packages, Finished in]
    lines: 25

  - name: Several steps without etcd_upgrade_path
    in_test_all: the tests of the refusal several_steps
    set: &archive
      etcd_install_method: archive
      etcd_archive: "{{ bed_dir }}/releases/etcd-v{version}-linux.tar.gz"
      etcd_version: '3.6'
    playbook: etcd-upgrade.yml
    fails: true
    leaves: []
    refuses: [several_steps]
    says: [upgrade to 3.5., -e etcd_upgrade_path=true]

  - name: A member whose new release does not start gets the old one back
    # It reports its version, and exits.
    prepare: |
      cd {{ bed_dir }}
      mkdir broken etcd-v3.5.99
      printf '#!/bin/sh\necho etcd Version: 3.5.99\n' | tee etcd-v3.5.99/etcd >etcd-v3.5.99/etcdctl
      tar --create --gzip --file broken/etcd-v3.5.99-linux.tar.gz etcd-v3.5.99
      all sh -c 'printf "[Unit]\nBindsTo=etcd.service\n[Service]\nExecStart=/bin/sleep infinity\n" >/run/systemd/system/bound.service; systemctl start bound'
    set: *archive
    playbook: etcd-upgrade.yml
    args: [-e, "etcd_archive={{ bed_dir }}/broken/etcd-v{version}-linux.tar.gz", -e, etcd_version=3.5.99]
    writer: [etcd-1]
    fails: true
    leaves: "{{ upgraded }}"
    says: [was not upgraded to etcd 3.5.99, and serves with etcd 3.5.16 again, correct that, bound.service had stopped with the member]
    proves: all sh -c 'systemctl is-active bound && systemctl stop bound'

  - name: One run goes over the newest 3.5 to 3.6
    playbook: etcd-upgrade.yml
    args: [-e, etcd_upgrade_path=true]
    writer: [etcd-1]
    # etcd 3.6 has another setting for its check of hashes.
    leaves: "{{ upgraded + ['/etc/etcd/etcd.conf'] }}"
    says: [cluster etcd has etcd 3.6.]

  - name: A second run changes nothing
    in_test_all: the test there_is_nothing_to_do_at_the_target
    playbook: etcd-upgrade.yml
    leaves: []
    recap: 0
    says: [cluster etcd has etcd 3.6.]

  - name: Neither sudo's secure_path nor the drop-in of a container changes a member
    in_test_all: the tests of the refusals binary_not_found and drop_in
    prepare: |
      all sh -c 'echo "Defaults secure_path=/sbin:/bin:/usr/sbin:/usr/bin" >/etc/sudoers.d/path; cd /run/systemd/system
        mkdir -p service.d; printf "[Service]\nPrivateNetwork=no\n" >service.d/zzz-lxc-service.conf; systemctl daemon-reload'
    args: [-e, ansible_user=admin]
    leaves: []
    recap: 0

  - name: One run goes back to 3.5
    set: {etcd_version: '3.5'}
    playbook: etcd-upgrade.yml
    args: [-e, etcd_force=downgrade]
    writer: [etcd-1]
    leaves: [revision, process, /opt/etcd, /etc/etcd/etcd.conf]
    says: [cluster etcd has etcd 3.5.]
