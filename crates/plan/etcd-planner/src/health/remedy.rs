//! The next steps of findings, and their words for a user who has no inventory and no Ansible.

use etcd_errors::{Command, Invocation, Playbook};
use etcd_facts::{Job, LiveMember, Timer};
use itertools::Itertools;

/// What a finding asks the user to do.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Remedy<'a> {
    /// Keep one of several clusters.
    KeepOneCluster,
    /// Give these members the data of the majority.
    ReplaceMembers(&'a [&'a LiveMember]),
    /// Decide whose data is right, because no majority agrees.
    ChooseData,
    /// Bring back the voters that are down.
    RestoreVoters,
    /// Make room within the quota.
    MakeRoom { is_fragmented: bool },
    /// Defragment the databases.
    Defragment,
    /// Renew the certificate of this holder.
    Renew(&'a str),
    /// Take a backup.
    BackUp,
    /// Take a backup, and copy it to the destinations.
    Copy,
    /// Write the files of a job again, and start it.
    RepairJob(Job),
    /// Start a job that is stopped or disabled on this host.
    EnableJob(&'a str, &'a Timer),
    /// Find out why a recorder is slow.
    MeasureRecorder,
    /// Give a recording the room for its window.
    ExtendRecording,
}

impl Remedy<'_> {
    pub(crate) fn by_hand(self) -> String {
        match self {
            Self::KeepOneCluster => "if they are meant to be one, save each with the command export, and keep one; stop the others, \
                move their data directories, and let each join with etcdctl member add; otherwise, correct the endpoints"
                .into(),
            Self::ReplaceMembers(members) => {
                let removals = members.iter().map(|member| format!("etcdctl member remove {}", member.id)).join(" and ");
                format!(
                    "one member at a time, stop it, run {removals} against the others, move its data directory, and let it join \
                     again with etcdctl member add"
                )
            }
            Self::ChooseData => "save each member with the command export, compare the files with the command diff, and restore \
                the right one on all members"
                .into(),
            Self::RestoreVoters => "bring the others back".into(),
            Self::MakeRoom { .. } => format!("{} shows what helps", usage()),
            Self::Defragment => "etcdctl defrag, for one member after the other".into(),
            Self::Renew(_) => "renew it, or its CA if that expires first".into(),
            Self::BackUp | Self::Copy => "systemctl start etcd-backup on a member".into(),
            Self::RepairJob(job) => format!("systemctl restart {}", job.unit()),
            Self::EnableJob(_, scheduled) => format!("systemctl enable --now {}", scheduled.timer.name),
            Self::MeasureRecorder => "check the disk of its recording, and that of its member".into(),
            Self::ExtendRecording => "free space on the disk of its recording".into(),
        }
    }
}

/// The command that shows what fills a database.
pub(super) fn usage() -> Command {
    Playbook::Status.run().tag("etcd_usage")
}

/// A call of etcdctl for the same cluster.
pub(super) fn etcdctl(words: &str) -> String {
    Invocation::current().etcdctl(words)
}

/// The steps for a cluster without a leader. None of them needs a quorum, as `etcdctl member remove` and a login would.
pub(super) fn without_quorum(survivor: Option<&LiveMember>) -> String {
    let survivor = survivor.map_or_else(|| "the member with the newest data".to_owned(), LiveMember::label);
    format!(
        "start the other members; if they are lost for good, make sure that they stay off, and go on with {survivor} alone: stop its \
         etcd, copy its data directory, and start it once with --force-new-cluster added (with a configuration file: \
         force-new-cluster: true); when it serves, take that setting out, and add members with etcdctl member add --learner; if it does \
         not start, the command salvage makes a snapshot of the copy"
    )
}
