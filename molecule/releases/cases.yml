---
# The leader must not change by itself, even on a busy machine.
common: [-e, '{"etcd_election_timeout": 5000, "etcd_config_extra": {"bcrypt-cost": 4}}']
stop: for host in etcd-1 etcd-2 etcd-3; do on $host systemctl kill --signal=KILL etcd; on $host systemctl stop etcd; done
archives: [-e, etcd_install_method=archive, -e, "etcd_archive={{ bed_dir }}/releases/etcd-v{version}-linux.tar.gz"]

upgrades:
  - name: The plan alone changes nothing
    args: "{{ archives + ['-e', 'etcd_version=3.6', '-e', 'etcd_upgrade_path=true', '-t', 'etcd_upgrade_plan'] }}"
    leaves: [revision]
    recap: 0
    says: [is the leader, which comes last, the next steps of the whole cluster]

  - name: One run goes over the newest 3.5 to 3.6
    args: "{{ archives + ['-e', 'etcd_version=3.6', '-e', 'etcd_upgrade_path=true'] }}"
    leaves: [revision, process, /opt/etcd, /usr/local/bin/etcd, /etc/systemd/system/etcd.service, /etc/etcd/etcd.conf]
    alters: [etcd-1 process, etcd-2 process, etcd-3 process, etcd-1 link /opt/etcd/current 3.6., etcd-3 link /opt/etcd/current 3.6.]
    says: [cluster etcd has etcd 3.6.]

  - name: One member is upgraded to 3.7
    args: &newest "{{ archives + ['-e', 'etcd_version=3.7', '-e', 'etcd_upgrade_pause_after=1'] }}"
    leaves: [revision, process, /opt/etcd]
    says: [in the next run, "; 3.7.", the run pauses here]

  - name: Meanwhile, etcd.yml leaves the versions as they are
    playbook: etcd.yml
    args: "{{ common + archives + ['-e', 'etcd_version=3.7'] }}"
    leaves: [revision]
    recap: 0
    says: [finish the upgrade with ./etcd-upgrade.yml]

  - name: The next run continues with another one
    args: *newest
    leaves: [revision, process, /opt/etcd]

  - name: The last one follows, and the cluster has 3.7
    args: *newest
    leaves: [revision, process, /opt/etcd]
    alters: [link /opt/etcd/current 3.7.]
    says: [cluster etcd has etcd 3.7.]
    omits: [the run pauses here]

# What the guide says about going back, and the upgrade of a cluster that does not run.
outages:
  - name: The way back starts with the old release and its configuration
    playbook: etcd.yml
    # The last snapshot is from before the last member had 3.7.
    prepare: |
      {{ stop }}
      old=$(on etcd-1 ls /opt/etcd | grep '^3[.]6[.]')
      for host in etcd-1 etcd-2 etcd-3; do on $host ln -sfn "$old" /opt/etcd/current; done
      cp "$(ls {{ bed_dir }}/files/backups/upgrade-etcd-*.db | tail -1)" {{ bed_dir }}/before.db
    args: "{{ common + ['-t', 'etcd_conf'] }}"

  - name: Then the snapshot from before the upgrade is restored
    playbook: etcd-restore.yml
    args: [-e, "etcd_snapshot={{ bed_dir }}/before.db"]
    says: [cluster etcd is restored]

  - name: A stopped cluster is upgraded, and its databases are saved
    prepare: "{{ stop }}"
    args: "{{ archives + ['-e', 'etcd_version=3.7', '-e', 'etcd_force=outage'] }}"
    says: [all members are stopped meanwhile, cluster etcd has etcd 3.7.]
    restore: ls {{ bed_dir }}/files/backups/upgrade-etcd-1-3.6.*.db

downgrades:
  - name: One run goes back over 3.6 to 3.5
    args: &back "{{ archives + ['-e', 'etcd_version=3.5', '-e', 'etcd_upgrade_path=true', '-e', 'etcd_force=downgrade'] }}"
    leaves: [revision, process, /opt/etcd, /etc/etcd/etcd.conf]
    alters: [etcd-1 process, etcd-2 process, etcd-3 process, etcd-1 link /opt/etcd/current 3.5., etcd-3 link /opt/etcd/current 3.5.]
    says: [downgrade etcd to 3.6., cluster etcd has etcd 3.5.]

  - name: A second run back changes nothing
    args: *back
    leaves: [revision]
    recap: 0
