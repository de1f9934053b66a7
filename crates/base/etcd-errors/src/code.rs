//! The table of refusals. Results and the manual take their codes from it, and docs/refusal-tests.md names a test for each.

use crate::ErrorKind;
use serde::{Deserialize, Serialize};
use std::fmt::{self, Display, Formatter};

macro_rules! codes {
    ($($section:literal { $($name:ident: $kind:ident, $situation:literal, $reason:literal;)* })*) => {
        /// Identifies a refusal. Results have its name in snake case, so a released variant keeps its name.
        #[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
        #[serde(rename_all = "snake_case")]
        pub enum Code {
            $($(#[doc = $situation] $name,)*)*
        }

        impl Code {
            /// All codes, by what the run does.
            pub const SECTIONS: &[(&str, &[Self])] = &[$(($section, &[$(Self::$name,)*]),)*];

            /// The kind of a failure with this refusal.
            #[must_use]
            pub const fn kind(self) -> ErrorKind {
                match self { $($(Self::$name => ErrorKind::$kind,)*)* }
            }

            /// The situation, and why it is refused, in Markdown.
            #[must_use]
            pub const fn explanation(self) -> (&'static str, &'static str) {
                match self { $($(Self::$name => ($situation, $reason),)*)* }
            }
        }
    };
}

impl Display for Code {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        self.serialize(formatter)
    }
}

codes! {
    "Creating and changing" {
        InvalidVariable: InvalidOption, "a variable with a wrong type or value, or variables that contradict each other",
            "one message lists all problems of all hosts, before any host is changed";
        InvalidSeq: InvalidOption, "an `etcd_seq` that is no number, or is given twice",
            "a member's name is made of it";
        InvalidName: InvalidOption, "a member name with unusable characters, or one name for two members",
            "etcd, certificates and file names identify a member by it";
        InvalidAddress: InvalidOption, "no usable IP address, a host name with none or with several, two members on one address, or one port for clients and peers",
            "members could not listen, or could not reach each other";
        GroupMismatch: InvalidOption, "a cluster's group that does not have exactly the hosts with that `etcd_cluster`",
            "the group is the list of members";
        PlayVariable: InvalidOption, "a variable that is set only for the play, not in the inventory",
            "some tasks would see it, and others would not";
        VariablesNotLoaded: InvalidOption, "a change while `group_vars` or `host_vars` beside a playbook have other values for the hosts, and were not loaded",
            "defaults would replace your settings, and `etcd_safeguard` would not protect; see [your own project](commands.md#your-own-project)";
        InvalidConfig: InvalidOption, "a key that etcd does not know, contradicting keys, a key that follows from a variable of the role, an unknown cipher suite",
            "etcd silently ignores unknown keys in its file; the other parts of the role use the variable";
        ConfigDoesNotStart: InvalidOption, "a configuration that etcd does not start with: timeouts that contradict each other, no cipher suite for HTTP/2, a missing key file",
            "all hosts would have it before the first one restarts; on a host with data, the installed etcd first tries a changed configuration, on loopback and without that data";
        SettingsDiffer: InvalidOption, "settings that must be the same on all members, and are not",
            "the members would not form one cluster, or would not stay in it";
        SecondCluster: Conflict, "a host without data whose cluster runs, with `etcd_init: new`",
            "it would create a second cluster";
        DataLost: Conflict, "a member whose data directory is empty",
            "its data is lost; replace the member: `./etcd-recover.yml`";
        NoClusterToJoin: Conflict, "joining while no running cluster can be reached, or while too many of its members are down",
            "etcd would refuse, or the cluster would lose its quorum";
        PreflightFailed: Conflict, "with `etcd_preflight: refuse`, a host of a new member with a slow disk, blocked ports or too low limits",
            "the cluster would lose its leader again and again, or never get one";
        SeveralLearners: Conflict, "more permanent learners (`etcd_learner`) than etcd accepts, or a new member while another one is still a learner",
            "etcd accepts only one learner at a time, or from 3.6 on `max-learners`";
        PartialClean: Conflict, "`etcd_clean: true` for only some hosts of a cluster, some clusters of the run, or some of the tags",
            "a cluster is replaced as a whole, and other clusters are not touched";
        CleanForbidden: Conflict, "an existing cluster with `etcd_clean: false`, or with both `etcd_clean` and `etcd_safeguard` true",
            "the inventory forbids replacing it; leave `etcd_clean` unset to keep it";
        ForeignData: Conflict, "data of another cluster or of another member",
            "it is left in place, and named";
        RemovedMember: Conflict, "data of a removed member",
            "it is left in place; `-e etcd_init=existing` joins the host again, and `./etcd-rm.yml` cleans it up";
        UnreadableData: Conflict, "a data directory without readable etcd data",
            "it is left in place, and named";
        PartialBootstrap: Conflict, "creating a cluster while one of its hosts is unreachable or left out by `-l`",
            "all members create the cluster together";
        FormerMember: Conflict, "hosts that were members (by their record or their configuration) and have no data, while no cluster runs",
            "a new cluster would be empty, and their data may be on missing disks; `./etcd-recover.yml` and `./etcd-restore.yml` bring it back; `-e etcd_force=bootstrap` creates a new cluster anyway, with a token of its own";
        RecordMismatch: Conflict, "data of another member than the one in the host's record",
            "disks were swapped, or the wrong one is mounted; if that is intended, delete the record: `rm /etc/etcd/member.json`";
        PartialData: Conflict, "some hosts with data, some without, and the cluster down",
            "recreating members could lose the data";
        PortInUse: Conflict, "another process that listens on the member's port",
            "it may be an etcd with another data directory";
        ForeignInstance: Conflict, "another etcd instance on the host of a new cluster, on the ports of a member, or configured under `etcd.service`",
            "its unit, configuration and certificate would be overwritten; the message names its data and its keys; `-e etcd_force=foreign` stops and disables an instance without keys";
        ForeignFile: Conflict, "a unit, file or link [that the collection has not written](files.md#files-of-others), where a run would replace or hide it",
            "it may be your own job or setting; `-e etcd_force=overwrite` replaces it, and keeps a copy";
        DirectoryChanged: Conflict, "another `etcd_data` or `wal-dir` for a member that has data",
            "no run moves data; the message has the commands that [do](../guides/members.md#move-the-data)";
        PlainHttp: Conflict, "a cluster whose members use http, while the inventory asks for TLS",
            "its clients would be locked out; `etcd_tls: false` keeps it, and `etcd_plain_clients: true` [moves it to TLS](../guides/hardening.md)";
        MigrationIncomplete: Conflict, "a move to TLS without all hosts, all steps, or while members do not serve",
            "members would lose each other";
        OpenPeerPort: Conflict, "a peer port that others than members could enter: your own certificates without `allowed-cn` or `allowed-hostname`, etcd 3.5.14, or a second cluster with the same name and CA",
            "any client could act as a member, without a login; `allowed-hostname: []` accepts that";
        WorldReadableFile: Conflict, "a password for an application's file that every user can read, if the application might not read it otherwise",
            "set its `group` and `mode`";
        Weakens: Conflict, "`etcd_tls: false`, `etcd_authentication: false` or `etcd_plain_clients: true` for a cluster that is better protected; a new member that would be more open than the others",
            "a variable in the wrong group must not open a cluster";
        ClientsLockedOut: Conflict, "enabling authentication while the cluster has clients for which the inventory has no user",
            "they would fail at once; `-e etcd_force=in_use` overrides it";
        RotationUnsafe: Conflict, "`-t etcd_ca_rotate` without all hosts, for a CA outside of `etcd_pki_dir`, or with clients that the run cannot update",
            "those that are left out would be locked out";
        ClusterRenamed: Conflict, "another `etcd_cluster` for members that require the old name of each other",
            "they would reject the new certificates";
        NotTakenOver: Conflict, "a change of a member that another installer has set up",
            "its unit and its files would be overwritten without a way back; see [adoption](../guides/adoption.md)";
        NothingToAdopt: Conflict, "`etcd-adopt.yml` on hosts without a member, or with another inventory at the path of the new one",
            "it reads processes, units and manifests, and never overwrites your file";
        TakeoverImpossible: Conflict, "a takeover of kubeadm's static pods, of a member without a unit, or while not all members serve",
            "a member that does not come back could not be restored, or the cluster would lose its quorum";
        TakeoverDiffers: Conflict, "a takeover with an inventory that does not describe the running members",
            "a takeover keeps names, addresses, data, release, certificates and authentication; `-e etcd_force=settings` accepts other settings";
        SharedExecutable: Conflict, "an upgrade of an executable that a second instance on the host runs too",
            "that one would change its release at its next start; `-e etcd_force=release` overrides it";
        SameMachine: Conflict, "one machine under two names of the inventory",
            "two members would have the same files";
        DropIn: Conflict, "drop-ins of `etcd.service` that change the command, its user, or the environment, files and network it has",
            "etcd would not run as configured; only the effective values count; other drop-ins, such as limits, are kept and stay in force, and every run names them";
        AddressMissing: Conflict, "an address to listen on that no interface of the host has",
            "etcd could not bind to it";
        AddressChanged: Conflict, "a member whose address in the inventory is not the one that its cluster has",
            "the other members would not find it; change it in the cluster first, one member at a time; the only member of a cluster is moved while it is down";
        NameTaken: Conflict, "a name that belongs to another member, for example where `etcd_seq` is the position in a list",
            "two members would have one name";
        MemberRenamed: Conflict, "another name of a host in the inventory, if its member is named after it",
            "the member would be renamed and restarted, and its metrics would get other labels";
        DiskNotMounted: Conflict, "a disk that should be mounted and is not, whatever the directory holds instead; a process that serves data hidden beneath a mount",
            "what is there is not the member's data, which is not lost; after a restore, the old data would return with the disk, and hide what was written since";
        DataInMemory: Conflict, "a new member whose data directory or WAL would be on tmpfs or ramfs",
            "a reboot would lose its data, and a power cut that of the whole cluster";
        WalOnMountPoint: Conflict, "`wal-dir` that is itself a mount point, for a member that does not exist yet",
            "etcd cannot create its log there";
        ClosedDirectory: Conflict, "a directory that the user `etcd` cannot enter, on the way to its data, its log or its executable",
            "the member would not start, or not start again";
        PortClosed: Conflict, "a new member whose client port or peer port firewalld or ufw [closes](../guides/hardened_hosts.md#firewalls)",
            "nobody could reach it; `etcd_firewall: true` opens the ports";
        UntrustedProgram: Conflict, "a member whose programs [fapolicyd denies](../guides/hardened_hosts.md#fapolicyd)",
            "it would not start, or not start again";
        ExposedProgram: Conflict, "installing a release or a timer below a directory that another user than root can change",
            "that user could replace a program that root runs";
        NotRoot: Conflict, "a run that is not root on the hosts",
            "it cannot see enough to decide";
        NoSystemd: Conflict, "a host without a working systemd",
            "a member runs as `etcd.service`";
        UnexpectedFacts: Conflict, "facts of a host that the planner cannot read",
            "no plan is made from a guess";
        RestartVoterDown: QuorumRisk, "a restart while another voter is down",
            "the cluster could lose its quorum; `-e etcd_force=restart` overrides it";
        RestartMemberNeeded: QuorumRisk, "a restart of a running member that does not answer and has a newer configuration to read, while the others have no quorum without it or do not answer either",
            "they may need it; `-e etcd_force=restart` overrides it";
        TurnTaken: Conflict, "a restart, stop, removal or defragmentation while another run does one in the same cluster",
            "only one member goes down at a time, across all runs: a run waits for its turn, up to `etcd_timeout`, and then names the run that has it; the turn of a run that died expires within 20 s, that of a reboot after 15 minutes with the same leader, or with the command in the message";
        UnsafeStrategy: InvalidOption, "a strategy in which hosts do not wait for each other, such as `free`, in a play of your own",
            "members could go down together; our playbooks use `linear`, whatever `ansible.cfg` says";
        SerialBatches: Conflict, "`serial` in a play of your own, while the cluster does not run",
            "one batch would wait for a quorum that only the next one brings";
        InspectionSkipped: InvalidOption, "`--start-at-task`, or skipping the tag `always`",
            "the run would know nothing about the hosts; every run begins by inspecting all of them";
        ConflictingTags: InvalidOption, "`etcd_clean` or `etcd_purge` together with other tags",
            "these remove members and clusters; `-e etcd_clean=true` removes a cluster and creates it again";
        ForeignCa: Conflict, "certificates of another authority than the one in `files/pki/ca`",
            "members with certificates of different authorities reject each other; the message names the steps to change over, with both in `ca.crt`; `-e etcd_force=foreign_ca` changes a cluster whose members are all down, and replaces certificates that the members that serve reject";
        CaReplaced: Conflict, "a restart after `ca.crt` was replaced on the hosts, and the certificates were not",
            "members would reject each other; `./etcd.yml -t etcd_cert` issues the certificates first";
        CaMissing: Conflict, "no authority in `files/pki/ca`, while members have certificates",
            "members would reject the certificates of a new one; if the old key is lost for good, `-e etcd_force=new_ca`, run twice, creates an authority that is trusted beside the old one";
        CaTemporary: InvalidOption, "a new authority in the container of a job of AWX",
            "it would be deleted with the container, and no later job could add a member";
        CaUnsuitable: InvalidOption, "an authority whose files cannot be used, or that may not issue what members need: name constraints, usages, path length, critical extensions",
            "members would reject each other; names for convenience, such as `localhost`, are left out instead";
        CertificateFailed: Conflict, "a certificate that cannot be checked or requested; your own files with a wrong chain, key, name, usage or date",
            "the message names the cause";
        CaExpired: InvalidOption, "an authority that has expired",
            "its certificates would be rejected; `-e etcd_force=renew_ca,restart` renews it";
        ReservedCertName: InvalidOption, "a name in `etcd_cert_names` with a label that starts with `quorum-peer`",
            "such names identify the members of a cluster";
        InvalidPassword: InvalidOption, "a password of more than 72 bytes, with control characters, or with white space at either end (root's and those of `etcd_users`)",
            "etcd does not accept it, or etcdctl and backups read a different one";
        InvalidAccounts: InvalidOption, "an invalid entry in `etcd_users` or `etcd_roles`",
            "the members would start, and authentication would stay off";
        IncompleteAccounts: Conflict, "for a new cluster, a role that is not defined, or a user without a password",
            "the members would start, and authentication would stay off";
        QuotaTooSmall: InvalidOption, "a quota of 64 KiB or less, such as `8`",
            "etcd would refuse every write; the unit is missing";
        UnrenderedVariable: InvalidOption, "a variable that cannot be rendered, such as one with the facts of a host that is down",
            "one message lists all hosts, variables and causes";
        LoginRejected: Conflict, "a wrong root password, or any for a root that logs in only by certificate",
            "no password is guessed; `./etcd-recover.yml -e etcd_force=root_password` resets a lost one";
        MixedPasswords: Conflict, "setting a password while members with 3.4 and with a newer etcd run together",
            "those with 3.4 would accept an empty one";
        PublicPassword: Conflict, "configuring a cluster that has the root password `Etcd.Root`, while the inventory sets none",
            "everybody knows it; `-e etcd_root_password_previous=Etcd.Root` replaces it by a random one";
        PasswordUnset: InvalidOption, "a new cluster without `etcd_root_password`, in an inventory of Pigsty",
            "Pigsty's other roles would not know a random one";
        OutdatedPassword: Conflict, "a root password in `files/pki/passwords` that no member has",
            "another controller may have changed it, and the run would overwrite the members' copies";
        CommonPassword: InvalidOption, "a root password that is part of names or paths, such as `etcd`",
            "secrets are masked in results, and the names and paths would be masked too";
        VersionTooOld: Conflict, "an etcd older than 3.4",
            "it lacks what this collection relies on";
        ExecutableMissing: Conflict, "a host that needs etcd, with `etcd_install_method: none`, or with `{version}` in `etcd_archive` and no release in `etcd_version`",
            "there is nothing to install it from";
        VersionMismatch: Conflict, "`etcd_version` other than the installed version, on a host with data",
            "`./etcd-upgrade.yml` upgrades members, one at a time; once another member has that version, this is only a warning";
        SeriesMismatch: Conflict, "a host that would join with another series of etcd than its cluster has",
            "etcd does not let it join, and its old member would be removed by then; the message names the variables to set";
        BinaryNotFound: Conflict, "a member that serves while its etcd is not found",
            "its unit would start another release; the message names the path for `etcd_binary`, or the release to install again";
        ReleaseChanged: Conflict, "an `etcd_binary` with another release than the member has",
            "only `./etcd-upgrade.yml` checks the way to a release, and can go back; another path to the same release is accepted";
        InvalidConsumer: InvalidOption, "an application in `etcd_consumers` that contradicts itself, or logs in without a password although etcd does not read names in certificates; kube-apiserver with a password, or as a static pod",
            "it could not connect: kube-apiserver cannot send a password, and a static pod has no unit to restart; the message names each of them";
        ConsumerFileConflict: Conflict, "an application's file with settings of others that its format would replace, or that Patroni would prefer",
            "they would be lost, or the members ignored; the other applications are updated";
        GatewayMissing: InvalidOption, "Patroni with `listen-client-http-urls`",
            "it needs the HTTP gateway on the client port";
        AllPortsChange: Conflict, "another `etcd_port` on all members at once, while an application runs",
            "it would know no endpoint; change one member first, or `-e etcd_force=in_use`";
        EndpointsUnknown: Conflict, "another `etcd_port` in a cluster with applications that serves, and cannot be queried",
            "they may know no endpoint that remains; `-e etcd_force=in_use` overrides it";
        ConsumerLeftOut: Conflict, "an application that cannot be inspected on a host that is up",
            "it is left as it is, and the run fails after it has updated the others";
        InvalidArchive: Conflict, "a release archive that is damaged, too large for the disk, for another architecture, or of another version than `etcd_version`",
            "it is checked in a temporary directory, and nothing is installed";
    }
    "Maintaining" {
        DefragUnsafe: QuorumRisk, "defragmenting while another member is down or still a learner",
            "the cluster could lose its quorum while a member does not answer";
        Alarm: Conflict, "defragmenting or upgrading a cluster that has an alarm",
            "it needs attention first; `./etcd-recover.yml` repairs it";
        UpgradeUnfinished: Conflict, "defragmenting, patching or rebooting while an upgrade is not finished",
            "first finish it, or go back, with `./etcd-upgrade.yml`";
        NoLeader: Conflict, "maintaining, upgrading or removing members of a cluster whose leader cannot be found",
            "without a quorum, nothing can be changed safely; the message says how to bring the cluster back";
        CertificateExpired: Conflict, "maintaining a cluster whose certificates or authority have expired",
            "members accept no new connections; the message names the command that renews them";
        NoSpace: Conflict, "a disk that is full, or has no room for a second copy of the data in use",
            "the member could crash; the message says how much to free, as for a snapshot or a new member that would leave no room for the WAL";
        BackupImpossible: Conflict, "backups on hosts without a member, or of a cluster that is stopped or uses http",
            "their timers could only fail, and are not installed";
        UnencryptedCopies: Conflict, "a new destination off the host without `recipients`, encryption by the store, or `plain: true`",
            "a snapshot has every secret of the cluster; the message has the commands that create a key";
        InvalidReceiver: InvalidOption, "an item of `etcd_notify`, or `etcd_heartbeat_url`, that cannot be called",
            "nobody would be told of a problem; the message names the item, and not its URL";
        NoBackup: Conflict, "fetching a snapshot while no host has an undamaged one",
            "`./etcd-backup.yml` takes one";
        SingleVoter: QuorumRisk, "a cluster with a single voting member; for a reboot, also one with two",
            "it does not answer meanwhile; `-e etcd_force=restart` permits that";
        KubernetesCompacts: Conflict, "compaction of a cluster of Kubernetes",
            "its API server does that every five minutes, if its user has the role root; `-e etcd_force=compact` overrides it";
        CorruptAlarm: Conflict, "ending the alarm CORRUPT",
            "members have different data, which `./etcd-recover.yml` repairs";
        LeaderUnavailable: Conflict, "a preferred leader that does not serve or vote",
            "the cluster would have no leader for a while";
        StopWithOtherTags: Conflict, "`etcd_stop`, `etcd_start` or `etcd_reboot` together with other tags",
            "the other operations need a cluster that serves";
        RebootUnsafe: Conflict, "the reboot of the controller, or of a host whose member or kubelet is down, would not start at boot, or has a newer configuration to read; a reboot that the cluster of a second instance may not survive, or while another API server is not ready; reboots while a shutdown is scheduled or packages are being changed; one that systemd refuses",
            "the member might not return, or two might be down at once";
        RebootChangesRelease: VersionGate, "the reboot of a host on which another release of etcd was installed",
            "the member would be upgraded without the checks and the snapshot of an upgrade";
        PartialStop: Conflict, "stopping some members of a cluster with `etcd_stop`, by `-l` or because a host is unreachable",
            "the others would go on, or lose their quorum";
        StopInUse: Conflict, "stopping a cluster in use",
            "its clients would fail, and Patroni would stop PostgreSQL; `-e etcd_force=in_use` overrides it";
    }
    "Monitoring" {
        NodeExporterMissing: Conflict, "a member without a node_exporter that serves text files",
            "alarms, certificates and backups would have no metrics; the message names the flag or the variable";
        ScraperCertificate: InvalidOption, "`etcd_cert_method: files` without `etcd_monitor_cert_file`",
            "etcd serves its metrics only to clients with a certificate, which no run can issue then";
        ServerMissing: Conflict, "hosts of the group `infra` of which none scrapes targets, or none evaluates rules",
            "no alert could fire; for a server elsewhere, `etcd_monitor_dir` writes the files on the controller";
        ServerConfiguration: Conflict, "a configuration of Prometheus or VictoriaMetrics that its validator rejects, or that cannot get our entries without other changes",
            "the server would not start again, or your own settings would change";
    }
    "Removing" {
        RemoveSafeguard: InvalidOption, "`etcd_safeguard: true` on any host of the run",
            "the host is protected; `-e etcd_safeguard=false` overrides it";
        QuorumLoss: QuorumRisk, "too few voters would serve after a member leaves or joins",
            "the cluster would lose its quorum for good; nothing overrides it";
        VoterDown: QuorumRisk, "another voter is down",
            "the cluster could not lose one more; `-e etcd_force=remove` overrides it";
        LastMember: QuorumRisk, "the last member, without the other hosts of its cluster",
            "it is the cluster; `./etcd-rm.yml` removes that";
        RemoveInUse: Conflict, "a cluster in use: live leases, watchers, writes, keys of Patroni or Kubernetes",
            "its clients would fail; `-e etcd_force=in_use` overrides it";
        ConsumerUnreachable: Conflict, "an application of `etcd_consumers` on a host that is down",
            "it may know only the members that leave; `-e etcd_force=unreachable` overrides it";
        ConsumerStranded: Conflict, "a Patroni with `use_proxies` that has started with none of the remaining members",
            "it never learns of others; restart it, or `-e etcd_force=in_use`";
        SeveralClusters: InvalidOption, "a run without `-l` that would remove more than one cluster",
            "a forgotten limit would end them all; `-l all` says that you mean it";
        NoLastSnapshot: Conflict, "a cluster of which no member serves, and no majority has its data",
            "no last snapshot can be taken; `-e etcd_rm_snapshot=false` skips it";
        MembersLeftBehind: Conflict, "a cluster with members that the inventory lacks, or with unreachable hosts that may still serve",
            "they would be left behind; `-e etcd_force=unreachable` overrides it for the latter";
        ForeignDataKept: Conflict, "data of another cluster, or unreadable data",
            "it is left alone; `-e etcd_rm_data=false` removes the rest";
        StillMember: Conflict, "data of a member that has not left",
            "it may be the cluster's last copy";
        NoSuchMember: Conflict, "only names and addresses that are no members, in the script `etcd-rm` or `etcd_rm_members`",
            "they are probably mistyped";
        InvalidMembers: Conflict, "`etcd_rm_members` that is empty or no list, is ambiguous, or names a host of the inventory",
            "a host of the inventory is removed with `-l`, which also cleans it up";
        NoDelegate: Conflict, "no serving member on a host that can be reached over SSH",
            "that host makes the changes to the cluster";
    }
    "Restoring" {
        AddressNotConfigured: Conflict, "a host that is configured for another address than it has, or than the inventory has",
            "the restored member would not serve; `./etcd.yml -t etcd_config` writes the new address first";
        InvalidSnapshot: Conflict, "a snapshot in which a single bit is wrong",
            "it is verified before anything is changed; a copy of a member's `member/snap/db` has no digest, which `-e etcd_force=unhashed` accepts";
        RecordingDiffers: Conflict, "a recording whose revisions do not have the hash that etcd reported",
            "the restored keys would not be those of the cluster; the message names the last proved revision";
        InvalidSegment: Conflict, "a segment of a recording that is missing, truncated, damaged, or from another timeline",
            "it is named, and never skipped; `-t etcd_list` shows the other timelines";
        InvalidRestore: Conflict, "no `etcd_snapshot`, an invalid `etcd_restore_bump`, or several clusters in the run",
            "one snapshot restores one cluster";
        NotRecorded: Conflict, "a time or a revision that no recording of the cluster has",
            "the message names the nearest ones that can be restored, and missing segments";
        SnapshotTooNew: Conflict, "a snapshot from a newer etcd than one of the hosts has",
            "that etcd could not start with it";
        ForeignSnapshot: Conflict, "a snapshot of another cluster",
            "its keys, users and passwords would replace those of this one; `-e etcd_force=other_cluster` overrides it";
        SeveralHistories: Conflict, "`latest` or a time, if the snapshots of several clusters with this name fit",
            "it could be the data of another site, or of a cluster that was recreated empty; the message lists them, and `-e etcd_snapshot_cluster_id=ID` chooses";
        RestoreInUse: Conflict, "a cluster in use",
            "everything written since the snapshot would be lost; `-e etcd_force=in_use` overrides it; members that run without a quorum are not in use, so `./etcd-recover.yml -e etcd_snapshot=FILE` restores over them";
        NoRoomForKeys: Conflict, "writing keys to a cluster that has an alarm, or whose databases may reach their quota",
            "the cluster would reject the writes of all clients; the message names a quota that is enough";
        SnapshotExceedsQuota: Conflict, "a snapshot that is larger than `etcd_quota_backend_bytes`, unless it was taken with the alarm `NOSPACE`",
            "the restored cluster would reject all writes";
        RestoreSafeguard: Conflict, "`etcd_safeguard: true`",
            "everything written since the snapshot would be lost; `-e etcd_safeguard=false` overrides it";
        SnapshotLocation: InvalidOption, "`HOST:FILE` without an absolute path, a `HOST` that the inventory does not have, the temporary copy of an earlier restore, or a time that is invalid or split at a space",
            "the file would be looked up on this machine or nowhere, or be deleted; another moment would be restored";
        RestoreHostNotReady: Conflict, "a host of the cluster that is unreachable, left out by `-l`, without space, tool, etcd, user or unit, or with the unit masked",
            "it would come back with the old data; nothing has been stopped or sent yet";
        RevisionsDiffer: Conflict, "hosts whose tools would start with different revisions",
            "the members would hold different data";
        UnknownMembers: Conflict, "members that the inventory lacks",
            "they would continue with the old data";
        OtherRestore: Conflict, "an interrupted restore, and another snapshot or other hosts",
            "some hosts may already hold the first one; finish it, run `-t etcd_rollback`, or replace it with `-e etcd_force=restore`";
        ManifestUnusable: Conflict, "a static pod whose manifest is missing or unreadable, or has a copy in its directory, or that has no kubelet; another installer's unit with `force-new-cluster`",
            "the member could not be stopped or started, the kubelet would run the copy, or a start would split the cluster";
        ManifestDiffers: Conflict, "a static pod, or another installer's unit, with another data directory, name or peer URL than the inventory",
            "the data would go where the member does not read it, or the members would not find each other";
        EncryptionKeyMissing: Conflict, "objects of Kubernetes that are encrypted with a key that an API server lacks",
            "it could not read them; `-e etcd_force=encryption` overrides it";
        RestoreRunning: Conflict, "an interrupted run that still works on a host",
            "two would change the same directory";
        RestoreInterrupted: Conflict, "`./etcd.yml` or `./etcd-recover.yml` after an interrupted restore",
            "members with old and restored data would serve side by side";
        RestoreRecordUnreadable: Conflict, "a record of a restore that cannot be read",
            "a restore may be in progress";
        RollbackImpossible: Conflict, "a rollback without a record of the restore, or whose previous data would not form one cluster with a quorum",
            "the cluster would not serve; finish the restore, or restore another snapshot";
    }
    "Recovering" {
        InvalidRecovery: Conflict, "a recovery with only some hosts of a cluster, with both `etcd_recover_from` and `etcd_snapshot`, with an unknown host in the former, or with a snapshot or `etcd_force` for several clusters",
            "a recovery inspects all hosts, and what you accept to lose applies to one cluster";
        HasQuorum: Conflict, "`etcd_recover_from` or `etcd_snapshot` while there is a quorum",
            "the data of the quorum would be lost; nothing overrides it";
        AccessDenied: Conflict, "a cluster that rejects our password or certificates",
            "it may have a quorum; `-e etcd_force=root_password` resets a lost password";
        LoginsBroken: Conflict, "logins that the recovery could not repair, or a reset of root's password while a member is down",
            "the message names the next step";
        NoQuorum: Conflict, "a cluster without quorum, and neither of the two parameters",
            "you decide what is lost; the message names the survivor with the newest data";
        QuorumOfData: Conflict, "a cluster that does not serve although a quorum of its members has its data",
            "the cause is elsewhere; unless those members run, `-e etcd_force=salvage` makes a new cluster from their data, and `-e etcd_force=replace` continues with that of one";
        DataDisplaced: Conflict, "a cluster whose data lies beside empty, older or missing data directories, as after they were renamed",
            "the message has the commands that put it back; a recovery with `etcd_snapshot` or `etcd_recover_from` leaves it where it is";
        NoData: Conflict, "a cluster of which no inspected host has usable data, without `etcd_snapshot` or on new hosts",
            "restore a snapshot, or create the cluster";
        SalvageIncomplete: Conflict, "a salvage that is only consistent or partial",
            "you decide what is lost; the message says what is missing or in doubt, and `-e etcd_force=salvage` restores it";
        SplitCluster: Conflict, "hosts that belong to several clusters, running or by their data",
            "you decide which one to keep";
        SurvivorUnusable: Conflict, "`etcd_recover_from` with a host that has no usable data, log or etcd",
            "force-new-cluster could not run there";
        NewerData: Conflict, "`etcd_recover_from` with a host that has older data than another reachable one",
            "the newer writes would be lost; nothing overrides it";
        DamagedDataNewer: Conflict, "`etcd_recover_from` while damaged data may be newer",
            "some of it may still be readable; `-e etcd_force=damaged` overrides it";
        HostUnreachable: Conflict, "`etcd_recover_from` while a host cannot be reached",
            "it may have newer data, or come back and form a second cluster; `-e etcd_force=unreachable` overrides it, unless its etcd answers";
        AppliedEntriesLost: Conflict, "a survivor that was killed, with an etcd (before 3.5.22 and 3.6.1) that would drop what it has applied",
            "the message names its database as the snapshot to restore";
        MemberDoesNotStart: Conflict, "a member that does not start, and whose log does not report damaged data",
            "a new member would not start either; `-e etcd_force=replace` overrides it";
        MemberStarting: Conflict, "a member that is still starting, or that has a newer configuration to restart for",
            "it is not lost; nothing overrides it, and the message names `etcd_timeout` or `./etcd.yml -l HOST`";
        NoMajority: Conflict, "members with different data, of which no majority agrees",
            "nobody can tell which data is right, so no member is replaced; restore a snapshot";
        NotCompared: Conflict, "members whose data could not be compared",
            "a new or upgraded member might copy wrong data; run it again";
        ForceNewClusterInterrupted: Conflict, "a member on which force-new-cluster was interrupted (`./etcd.yml` refuses this too)",
            "it may be a cluster of its own, and is not started with the others; the message says how to finish that, or how to continue with another member";
        ServesWithoutData: Conflict, "a member that serves although its data directory is empty",
            "its data may be lost when the process ends: save a snapshot first; the member is not changed";
        HostNotInspected: Conflict, "a host that cannot be inspected",
            "an etcd may run there; the message names the cause";
        NotAMember: Conflict, "a host that was never a member, or a member that is down and not in the inventory",
            "a recovery neither adds nor removes members";
        RepairIncomplete: Conflict, "an alarm that stays until all members serve and have the same data, or problems that remain after five passes",
            "the message says what is left to do";
        QuotaExceeded: Conflict, "the alarm NOSPACE with a quota that is too small for the live data",
            "the next write would raise the alarm again; raise `etcd_quota_backend_bytes`";
    }
    "Upgrading" {
        UpgradeUnhealthy: Conflict, "a member that has never started, one that is not in the inventory, two that are down, or versions that are unknown or too far apart",
            "the cluster must be in order before a member stops; `./etcd-recover.yml` repairs it";
        DataDiffers: Conflict, "members with different data",
            "any of them may be the one that others copy later";
        ConsumerTooOld: Conflict, "an application in `etcd_consumers` that cannot use the new version, such as Patroni before 4.1.1",
            "it would lose its cluster; `-e etcd_force=release` overrides it";
        UpgradeLearner: Conflict, "a learner",
            "etcd does not support them during upgrades; `-e etcd_force=learner` overrides it";
        PartialUpgrade: Conflict, "only some hosts of a cluster, by `-l` or because one is unreachable",
            "all its members are upgraded together";
        InvalidTarget: Conflict, "`etcd_version` that is not set, differs between hosts, names no known release, or to which no path leads",
            "all members get one release, by steps that etcd supports";
        SeveralSteps: Conflict, "several steps, such as two minor versions, without `etcd_upgrade_path`",
            "etcd moves by one minor version at a time; the message names the first step";
        Downgrade: Conflict, "an older version than the installed one",
            "the members would store data in an older format; `-e etcd_force=downgrade` goes back";
        DefectiveRelease: Conflict, "a release that is known to fail or to lose data",
            "the message names a better one; `-e etcd_force=release` overrides it, unless data could be lost";
        OutageNeeded: Conflict, "etcd 3.4 with authentication",
            "members with 3.4 and 3.5 would store different passwords; `-e etcd_force=outage` stops all of them, and starts them with 3.5";
        KeyRemoved: Conflict, "a key in `etcd_config_extra` that the next version does not have",
            "etcd would ignore it";
        ArchiveNeeded: Conflict, "another source than release archives",
            "packages replace the old release, which could then not be put back";
        BinaryNotLinked: Conflict, "an `etcd_binary` that is not a link to the current release",
            "the member would start the old one again";
        AlreadyNewer: Conflict, "a member with a newer release than the requested one",
            "another run has upgraded it since the upgrade was planned";
    }
    "While a module acts" {
        OtherRun: Conflict, "data, a release or a cluster on which another run, backup or drill is working",
            "both would change the same thing; run it again when the other one has ended";
        StillRunning: Conflict, "changing data or removing a release that is in use",
            "the process would lose its files; the message names what to stop";
        UnusablePath: Conflict, "a path with the wrong kind of file, such as a symbolic link or a mount point instead of a directory",
            "what is there may belong to something else";
        MemberNotSetUp: Conflict, "a host without the data, the unit or the configuration of its member",
            "the change starts from them";
        MemberMismatch: Conflict, "a name, an ID or peer URLs that match several members, another member or another cluster",
            "the wrong member would be changed";
        MemberNotReady: Conflict, "a member that is needed, and has never started, is not in sync, or does not answer as itself",
            "its data and its answers may not be those of the cluster";
        LearnerUrls: VersionGate, "other peer URLs for a learner, with an etcd before 3.5.31 and 3.6.12",
            "etcd might promote it";
        RestartUnsafe: QuorumRisk, "a restart with the alarm CORRUPT, while the state of the members is unknown, or without the lock",
            "the cluster could lose its quorum; `-e etcd_force=restart` overrides it";
        ReleaseMissing: Conflict, "a requested release that neither the host nor its packages have",
            "the member would run another one";
        V2Store: VersionGate, "an upgrade to 3.6 of a member that serves the v2 API, has data in the v2 store, or cannot be checked for it",
            "etcd 3.6 would not start; `-e etcd_force=v2_store` deletes the keys";
        LoadUnsafe: Conflict, "a write test in a cluster that is unhealthy or short of space",
            "it could stop the writes of clients";
        TokenReused: Conflict, "a restore with the token of the saved cluster, or of other data on the host",
            "members with different data would have the same IDs";
        KeysNotFound: Conflict, "putting keys back from a source that has none with the prefix, or from a revision that the cluster does not have",
            "the source may be from after the loss";
        ClaimReplaced: Conflict, "putting back a namespace in a way that deletes or replaces a claim that has a volume",
            "Kubernetes would release the volume, and may delete its data";
        NamespaceTerminating: Conflict, "putting back a namespace of Kubernetes that is Terminating, now or in the source",
            "Kubernetes would delete its objects again";
        KeyTooLarge: Conflict, "putting back a key that is larger than the requests that members accept",
            "all other keys are put back, but `etcd_kv` writes none; the message names a `max-request-bytes` that is enough";
        KeyChanged: Conflict, "writing a key that another client has changed since the task read it",
            "that write would be lost unnoticed; all other keys are written";
        KeyLeased: Conflict, "overwriting a key that has a lease",
            "it would lose the lease, and a lock would never end";
        PrefixSafeguard: Conflict, "deleting the keys of a prefix with `etcd_safeguard: true`, or of one that contains the namespace `kube-system` of Kubernetes",
            "the task does not name them; `safeguard: false` on the task overrides it";
        BackupNotTaken: Conflict, "a backup that no member takes or finishes, or whose record cannot be read",
            "there may be no new snapshot";
        RequestRejected: Conflict, "a request that etcd itself rejects",
            "the message has its reason";
        VerificationFailed: Conflict, "a change or a drill whose result is not the requested one",
            "a run succeeds only if its result works; the message says what differs";
    }
}
