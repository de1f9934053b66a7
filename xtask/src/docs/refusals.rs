//! The table of refusals, for the manual. docs/refusal-tests.md has a row for each, in the same order.

/// A situation, and why it is refused, in Markdown. Playbooks have the names that messages use.
type Refusal = (&'static str, &'static str);

/// All refusals, by what the run does.
pub(crate) const REFUSALS: &[(&str, &[Refusal])] = &[
    ("Creating and changing", CHANGING),
    ("Maintaining", MAINTAINING),
    ("Removing", REMOVING),
    ("Restoring", RESTORING),
    ("Recovering", RECOVERING),
    ("Upgrading", UPGRADING),
];

const CHANGING: &[Refusal] = &[
    (
        "`etcd_seq` missing or given twice, no IP address, two members on one address, a group that does not exist, a wrong type",
        "one message lists all problems of all hosts, before any host is changed",
    ),
    ("a variable that is set only for the play, not in the inventory", "some tasks would see it, and others would not"),
    (
        "a key that etcd does not know, contradicting keys, or a key that follows from a variable of the role",
        "etcd silently ignores unknown keys in its file; the other parts of the role use the variable",
    ),
    (
        "a configuration that etcd does not start with: unknown cipher suites or none for HTTP/2, one port twice, a missing key file",
        "all hosts would have it before the first one restarts; on a host with data, the installed etcd first tries a changed configuration, on loopback and without that data",
    ),
    (
        "settings that must be the same on all members, and are not",
        "the members would not form one cluster, or would not stay in it",
    ),
    ("a host without data whose cluster runs, with `etcd_init: new`", "it would create a second cluster"),
    ("a member whose data directory is empty", "its data is lost; replace the member: `./etcd-recover.yml`"),
    (
        "joining while no running cluster can be reached, or while too many of its members are down",
        "etcd would refuse, or the cluster would lose its quorum",
    ),
    (
        "with `etcd_preflight: refuse`, a host of a new member with a slow disk, blocked ports or too low limits",
        "the cluster would lose its leader again and again, or never get one",
    ),
    ("two permanent learners (`etcd_learner`)", "etcd accepts only one learner at a time"),
    (
        "`etcd_clean: true` for only some hosts of a cluster, some clusters of the run, or some of the tags",
        "a cluster is replaced as a whole, and other clusters are not touched",
    ),
    (
        "data of another cluster, of another member, of a removed member, or unreadable data",
        "it is left alone, and named",
    ),
    (
        "creating a cluster while one of its hosts is unreachable or left out by `-l`",
        "all members create the cluster together",
    ),
    (
        "hosts that were members (by their record or their configuration) and have no data, while no cluster runs",
        "a new cluster would be empty, and their data may be on missing disks; `./etcd-recover.yml` and `./etcd-restore.yml` bring it back; `-e etcd_force=found` creates a new cluster anyway, with a token of its own",
    ),
    (
        "data of another member than the one in the host's record",
        "disks were swapped, or the wrong one is mounted; if that is intended, delete the record: `rm /etc/etcd/member.json`",
    ),
    ("some hosts with data, some without, and the cluster down", "recreating members could lose the data"),
    ("another process that listens on the member's port", "it may be an etcd with another data directory"),
    (
        "another etcd instance on the host: any process of any unit, also on loopback, or another member configured under `etcd.service`",
        "its unit, configuration and certificate would be overwritten; the message names its data and its keys; `-e etcd_force=foreign` stops and disables an instance without keys",
    ),
    (
        "a cluster whose members use http",
        "members that move to TLS one by one would lose each other; the message says how to move the data",
    ),
    ("one machine under two names of the inventory", "two members would have the same files"),
    (
        "drop-ins of `etcd.service` that change the command, its user, or the environment, files and network it has",
        "etcd would not run as configured; only the effective values count; other drop-ins, such as limits, are kept and stay in force, and every run names them",
    ),
    (
        "an address that no interface of the host has, unless `etcd_config_extra` makes it listen on others",
        "etcd could not bind to it",
    ),
    (
        "a member whose address in the inventory is not the one that its cluster has",
        "the other members would not find it; change it in the cluster first, one member at a time; the only member of a cluster is moved while it is down",
    ),
    (
        "a name that belongs to another member, for example where `etcd_seq` is the position in a list",
        "two members would have one name",
    ),
    (
        "a disk that should be mounted and is not, whatever the directory holds instead; a process that serves data hidden beneath a mount",
        "what is there is not the member's data",
    ),
    (
        "`wal-dir` that is itself a mount point, for a member that does not exist yet",
        "etcd cannot create its log there",
    ),
    ("a run that is not root on the hosts", "it cannot see enough to decide"),
    (
        "a restart while another voter is down",
        "the cluster could lose its quorum; `-e etcd_force=restart` overrides it",
    ),
    (
        "a restart of a running member that does not answer and has a newer configuration to read, while the others have no quorum without it or do not answer either",
        "they may need it; `-e etcd_force=restart` overrides it",
    ),
    (
        "a restart, stop, removal or defragmentation while another run does one in the same cluster",
        "only one member goes down at a time, across all runs: a run waits for its turn, up to `etcd_timeout`, and then names the run that has it; the turn of a run that died expires within 20 s",
    ),
    (
        "a strategy in which hosts do not wait for each other, such as `free`, in a play of your own",
        "members could go down together; our playbooks use `linear`, whatever `ansible.cfg` says",
    ),
    (
        "`serial` in a play of your own, while the cluster does not run",
        "one batch would wait for a quorum that only the next one brings",
    ),
    (
        "`--start-at-task`, or skipping the tag `always`",
        "the run would know nothing about the hosts; every run begins by inspecting all of them",
    ),
    (
        "certificates of another authority than the one in `files/pki/ca`",
        "members with certificates of different authorities reject each other; the message names the steps to change over, with both in `ca.crt`; `-e etcd_force=foreign_ca` changes a cluster whose members are all down, and replaces certificates that the members that serve reject",
    ),
    (
        "a restart after `ca.crt` was replaced on the hosts, and the certificates were not",
        "members would reject each other; `./etcd.yml -t etcd_cert` issues the certificates first",
    ),
    (
        "no authority in `files/pki/ca`, while members have certificates",
        "members would reject the certificates of a new one; if the old key is lost for good, `-e etcd_force=new_ca`, run twice, creates an authority that is trusted beside the old one",
    ),
    (
        "a new authority in the container of a job of AWX",
        "it would be deleted with the container, and no later job could add a member",
    ),
    (
        "an authority that may not issue what members need: name constraints, usages, path length, critical extensions",
        "members would reject each other; names for convenience, such as `localhost`, are left out instead",
    ),
    ("an authority that has expired", "its certificates would be rejected; `-e etcd_force=renew_ca,restart` renews it"),
    (
        "a name in `etcd_cert_names` with a label that starts with `quorum-peer`",
        "such names identify the members of a cluster",
    ),
    (
        "a password of more than 72 bytes, with control characters, or with white space at either end (root's and those of `etcd_users`)",
        "etcd does not accept it, or etcdctl and backups read a different one",
    ),
    (
        "an invalid entry in `etcd_users` or `etcd_roles`; for a new cluster also a role that is not defined, or a user without a password",
        "the members would start, and authentication would stay off",
    ),
    ("a quota of 64 KiB or less, such as `8`", "etcd would refuse every write; the unit is missing"),
    (
        "a variable that cannot be rendered, such as one that needs facts",
        "one message lists all hosts, variables and causes",
    ),
    (
        "a wrong root password",
        "no password is guessed; `./etcd-recover.yml -e etcd_force=root_password` resets a lost one",
    ),
    (
        "setting a password while members with 3.4 and with a newer etcd run together",
        "those with 3.4 would accept an empty one",
    ),
    (
        "a root password that is part of names or paths, such as `etcd`",
        "secrets are masked in results, and the names and paths would be masked too",
    ),
    ("an etcd older than 3.4", "it lacks what this collection relies on"),
    (
        "`etcd_version` other than the installed version, on a host with data",
        "`./etcd-upgrade.yml` upgrades members, one at a time; once another member has that version, this is only a warning",
    ),
    (
        "a host that would join with another series of etcd than its cluster has",
        "etcd does not let it join, and its old member would be removed by then; the message names the variables to set",
    ),
    (
        "a member that serves while its etcd is not found",
        "its unit would start another release; the message names the path for `etcd_binary`",
    ),
    (
        "an `etcd_binary` with another release than the member has",
        "only `./etcd-upgrade.yml` checks the way to a release, and can go back; another path to the same release is accepted",
    ),
    (
        "an application in `etcd_consumers` that contradicts itself, or logs in without a password although etcd does not read names in certificates",
        "it could not connect; the message names each of them",
    ),
    (
        "an application's file with settings of others that its format would replace, or that Patroni would prefer",
        "they would be lost, or the members ignored; the other applications are updated",
    ),
    (
        "kube-apiserver with a password, or as a static pod; Patroni with `listen-client-http-urls`",
        "the first cannot send a password, and a static pod has no unit to restart; the second needs the HTTP gateway on the client port",
    ),
    (
        "another `etcd_port` on all members at once, while an application runs",
        "it would know no endpoint; change one member first, or `-e etcd_force=in_use`",
    ),
    (
        "a release archive that is damaged, too large for the disk, for another architecture, or of another version than `etcd_version`",
        "it is checked in a temporary directory, and nothing is installed",
    ),
];

const MAINTAINING: &[Refusal] = &[
    (
        "another member is down or still a learner, an upgrade or a restore is not finished, or there is an alarm",
        "the cluster could lose its quorum while a member does not answer, or needs attention first",
    ),
    (
        "a disk without room for a second copy of the data in use",
        "the member could crash; the message says how much to free, as for a snapshot or a new member that would leave no room for the WAL",
    ),
    (
        "backups on hosts without a member, or of a cluster that is stopped or uses http",
        "their timers could only fail, and are not installed",
    ),
    ("a cluster with a single voting member", "it does not answer meanwhile; `-e etcd_force=restart` permits that"),
    (
        "compaction of a cluster of Kubernetes",
        "its API server does that every five minutes, if its user has the role root; `-e etcd_force=compact` overrides it",
    ),
    ("ending the alarm CORRUPT", "members have different data, which `./etcd-recover.yml` repairs"),
    ("a preferred leader that does not serve or vote", "the cluster would have no leader for a while"),
    ("stopping some members of a cluster with `etcd_stop`", "the others would go on, or lose their quorum"),
    (
        "stopping a cluster in use",
        "its clients would fail, and Patroni would stop PostgreSQL; `-e etcd_force=in_use` overrides it",
    ),
];

const REMOVING: &[Refusal] = &[
    ("`etcd_safeguard: true` on any host of the run", "the host is protected; `-e etcd_safeguard=false` overrides it"),
    ("too few of the remaining voters would serve", "the cluster would lose its quorum for good; nothing overrides it"),
    ("another voter is down", "the cluster could not lose one more; `-e etcd_force=remove` overrides it"),
    ("the last member, without the other hosts of its cluster", "it is the cluster; `./etcd-rm.yml` removes that"),
    (
        "a cluster in use: live leases, watchers, writes, keys of Patroni or Kubernetes",
        "its clients would fail; `-e etcd_force=in_use` overrides it",
    ),
    (
        "an application of `etcd_consumers` on a host that is down",
        "it may know only the members that leave; `-e etcd_force=unreachable` overrides it",
    ),
    (
        "a Patroni with `use_proxies` that has started with none of the remaining members",
        "it never learns of others; restart it, or `-e etcd_force=in_use`",
    ),
    ("a cluster of which no member serves", "no last snapshot can be taken; `-e etcd_rm_snapshot=false` skips it"),
    (
        "a cluster with members that the inventory lacks, or with unreachable hosts that may still serve",
        "they would be left behind; `-e etcd_force=unreachable` overrides it for the latter",
    ),
    ("data of another cluster, or unreadable data", "it is left alone; `-e etcd_rm_data=false` removes the rest"),
    ("data of a member that has not left", "it may be the cluster's last copy"),
    (
        "only names and addresses that are no members, in the script `etcd-rm` or `etcd_rm_members`",
        "they are probably mistyped",
    ),
];

const RESTORING: &[Refusal] = &[
    (
        "a host that is configured for another address than it has, or than the inventory has",
        "the restored member would not serve; `./etcd.yml -t etcd_config` writes the new address first",
    ),
    (
        "a snapshot in which a single bit is wrong",
        "it is verified before anything is changed; a copy of a member's `member/snap/db` has no digest, which `-e etcd_force=unhashed` accepts",
    ),
    ("a snapshot from a newer etcd than one of the hosts has", "that etcd could not start with it"),
    (
        "a snapshot of another cluster",
        "its keys, users and passwords would replace those of this one; `-e etcd_force=other_cluster` overrides it",
    ),
    (
        "`etcd_safeguard: true`, or a cluster in use",
        "everything written since the snapshot would be lost; `-e etcd_safeguard=false` and `-e etcd_force=in_use` override it; members that run without a quorum are not in use, so `./etcd-recover.yml -e etcd_snapshot=FILE` restores over them",
    ),
    (
        "`HOST:FILE` without an absolute path, or a `HOST` that the inventory does not have",
        "the file would be looked up on this machine, or nowhere",
    ),
    (
        "a host of the cluster that is unreachable, left out by `-l`, without space, tool, etcd, user or unit, or with the unit masked",
        "it would come back with the old data; nothing has been stopped or sent yet",
    ),
    (
        "a disk that should be mounted and is not, with the data on it (`./etcd.yml` refuses this too)",
        "the old data would return with the disk, and hide what was written since",
    ),
    ("hosts whose tools would start with different revisions", "the members would hold different data"),
    ("members that the inventory lacks", "they would continue with the old data"),
    (
        "an interrupted restore, and another snapshot or other hosts",
        "some hosts may already hold the first one; finish it, run `-t etcd_rollback`, or replace it with `-e etcd_force=restore`",
    ),
    ("an interrupted run that still works on a host", "two would change the same directory"),
    (
        "`./etcd.yml` or `./etcd-recover.yml` after an interrupted restore",
        "members with old and restored data would serve side by side",
    ),
];

const RECOVERING: &[Refusal] = &[
    (
        "`etcd_recover_from` or `etcd_snapshot` while there is a quorum",
        "the data of the quorum would be lost; nothing overrides it",
    ),
    (
        "a cluster that rejects our password or certificates",
        "it may have a quorum; `-e etcd_force=root_password` resets a lost password",
    ),
    (
        "a cluster without quorum, and neither of the two parameters",
        "you decide what is lost; the message names the survivor with the newest data",
    ),
    (
        "`etcd_recover_from` with a host that has older data than another reachable one",
        "the newer writes would be lost; nothing overrides it",
    ),
    (
        "the same where damaged data may be newer",
        "some of it may still be readable; `-e etcd_force=damaged` overrides it",
    ),
    (
        "`etcd_recover_from` while a host cannot be reached",
        "it may have newer data, or come back and form a second cluster; `-e etcd_force=unreachable` overrides it, unless its etcd answers",
    ),
    (
        "a survivor that was killed, with an etcd (before 3.5.22 and 3.6.1) that would drop what it has applied",
        "the message names its database as the snapshot to restore",
    ),
    ("a disk that should be mounted and is not", "the data is not lost"),
    (
        "a member that does not start, and whose log does not report damaged data",
        "a new member would not start either; `-e etcd_force=replace` overrides it",
    ),
    (
        "a member that is still starting, or that has a newer configuration to restart for",
        "it is not lost; nothing overrides it, and the message names `etcd_timeout` or `./etcd.yml -l HOST`",
    ),
    (
        "members with different data, of which no majority agrees",
        "nobody can tell which data is right, so no member is replaced; restore a snapshot",
    ),
    (
        "a member on which force-new-cluster was interrupted (`./etcd.yml` refuses this too)",
        "it may be a cluster of its own, and is not started with the others; the message says how to finish that, or how to continue with another member",
    ),
    (
        "a member that serves although its data directory is empty",
        "its data may be lost when the process ends: save a snapshot first; the member is not changed",
    ),
    ("a host that answers and cannot be inspected", "an etcd may run there; the message names the cause"),
    ("data of another cluster", "it is left in place, and named"),
    (
        "the alarm NOSPACE with a quota that is too small for the live data",
        "the next write would raise the alarm again; raise `etcd_quota_backend_bytes`",
    ),
];

const UPGRADING: &[Refusal] = &[
    (
        "an alarm, a member that has never started, one that is not in the inventory, or two that are down",
        "the cluster must be in order before a member stops; `./etcd-recover.yml` repairs it",
    ),
    ("members with different data", "any of them may be the one that others copy later"),
    (
        "an application in `etcd_consumers` that cannot use the new version, such as Patroni before 4.1.1",
        "it would lose its cluster; `-e etcd_force=release` overrides it",
    ),
    ("a learner", "etcd does not support them during upgrades; `-e etcd_force=learner` overrides it"),
    ("only some hosts of a cluster, by `-l` or because one is unreachable", "all its members are upgraded together"),
    (
        "several steps, such as two minor versions, without `etcd_upgrade_path`",
        "etcd moves by one minor version at a time; the message names the first step",
    ),
    (
        "an older version than the installed one",
        "the members would store data in an older format; `-e etcd_force=downgrade` goes back",
    ),
    (
        "a release that is known to fail or to lose data",
        "the message names a better one; `-e etcd_force=release` overrides it, unless data could be lost",
    ),
    (
        "etcd 3.4 with authentication",
        "members with 3.4 and 3.5 would store different passwords; `-e etcd_force=outage` stops all of them, and starts them with 3.5",
    ),
    ("a key in `etcd_config_extra` that the next version does not have", "etcd would ignore it"),
    ("another source than release archives", "packages replace the old release, which could then not be put back"),
    ("an `etcd_binary` that is not a link to the current release", "the member would start the old one again"),
    (
        "a member with a newer release than the requested one",
        "another run has upgraded it since the upgrade was planned",
    ),
];
