//! The steps on each host in the format of the role, and the messages for failures.

use super::Plan;
use super::note::{Note, Phase};
use crate::files::{File, MEMBER_RECORD};
use crate::steps::{StepList, Task};
use ansible_protocol::{Context, Outcome};
use serde::Serialize;
use std::collections::BTreeMap;

/// The record of a restore. It is kept after the restore, because it contains the location of the previous data.
const NOTE: &str = "/var/lib/etcd-restore/restore.json";
/// While this drop-in exists, the unit does not start, neither at boot nor manually nor by another run.
const FENCE: &str = "/etc/systemd/system/etcd.service.d/restore.conf";

/// What a step does. The role has them in this order, in blocks that report a failure by its phase.
#[derive(Clone, Copy, Debug, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(tag = "name", rename_all = "snake_case")]
enum Action {
    /// Copy the snapshot to the host.
    Send,
    /// End the run, because a host is not ready.
    GiveUp,
    /// Keep a record of each phase.
    Record,
    Stop,
    Restore,
    /// Rename the restored data of a host that had none before.
    Empty,
    /// Put the previous data back.
    RollBack,
    Start,
}

/// The result of `state=restore` and `state=restore_ready`.
#[derive(Serialize)]
struct Planned<'a> {
    steps: Vec<Task<Action>>,
    restore: &'a Plan,
    hosts: BTreeMap<&'a str, Host<'a>>,
    failing: Failing,
}

/// The plan for one host. The role does not read the booleans of its steps, which earlier releases returned.
#[derive(Debug, Serialize)]
pub(crate) struct Host<'a> {
    /// Whether the snapshot replaces its data.
    restores: bool,
    /// Whether its previous data is put back.
    returns: bool,
    /// Whether the restored data is only renamed, because the host had no data before.
    empties: bool,
    /// Whether its member is started.
    starts: bool,
    /// Whether the host has a record, and what it contains about the previous data.
    noted: bool,
    time: Option<&'a str>,
    former_member_id: Option<&'a str>,
    /// The queries to the cluster at the end, which one host makes for all.
    hash: bool,
    contents_at: Option<i64>,
    files: Files,
}

/// The files to write on a host in each phase: before its member stops, before it starts, and at the end.
#[derive(Debug, Serialize)]
struct Files {
    stop: Vec<File>,
    start: Vec<File>,
    end: Vec<File>,
}

/// The messages for a run that fails while it replaces data, or after that.
#[derive(Debug, Serialize)]
pub(crate) struct Failing {
    replacing: String,
    starting: String,
}

impl Plan {
    pub(crate) fn outcome(&self, context: &Context) -> Outcome {
        let steps = self.steps();
        let delegate = self.hosts.iter().find(|host| steps.has(Action::Start, host));
        let hosts = self.hosts.iter().map(|host| (host.as_str(), self.host(host, &steps, delegate == Some(host))));
        Outcome::new(false).with_fields(Planned {
            steps: steps.tasks(context.check_mode),
            restore: self,
            hosts: hosts.collect(),
            failing: self.failing(context.check_mode),
        })
    }

    fn steps(&self) -> StepList<Action> {
        let mut steps = StepList::default();
        for host in &self.hosts {
            let (noted, has_data) = (self.notes.contains_key(host), !self.empty.contains(host));
            let all = [
                (Action::Send, self.sends),
                (Action::GiveUp, !self.refused.is_empty()),
                (Action::Record, noted),
                (Action::Stop, self.moves),
                (Action::Restore, self.moves && !self.rollback),
                (Action::Empty, self.moves && !has_data),
                (Action::RollBack, self.moves && self.rollback && noted && has_data),
                (Action::Start, has_data),
            ];
            all.into_iter().filter(|(_, due)| *due).for_each(|(action, _)| _ = steps.add(action, host));
        }
        steps
    }

    fn host(&self, host: &str, steps: &StepList<Action>, is_delegate: bool) -> Host<'_> {
        let note = self.notes.get(host);
        Host {
            restores: steps.has(Action::Restore, host),
            returns: steps.has(Action::RollBack, host),
            empties: steps.has(Action::Empty, host),
            starts: steps.has(Action::Start, host),
            noted: steps.has(Action::Record, host),
            time: note.map(|note| note.time.as_str()),
            former_member_id: note.and_then(|note| note.former_member_id.as_deref()),
            hash: is_delegate,
            contents_at: self.revision.filter(|_| is_delegate && !self.rollback),
            files: self.files(note),
        }
    }

    fn files(&self, note: Option<&Note>) -> Files {
        let (starts, ends) =
            if self.rollback { (Phase::Returned, None) } else { (Phase::Starting, Some(Phase::Restored)) };
        let noted = |phase| note.map(|note| note.file(phase));
        Files {
            // The restored member has another ID. The record of the host's member is written again once it serves.
            stop: note.iter().flat_map(|note| [note.file(note.phase), fence(), File::absent(MEMBER_RECORD)]).collect(),
            // The record is kept until the restore is checked, because only it shows what is left to do.
            start: noted(starts).into_iter().chain([File::absent(FENCE)]).collect(),
            end: ends.map_or_else(|| note.map(|_| File::absent(NOTE)), noted).into_iter().collect(),
        }
    }

    /// The messages for a run that fails. In check mode, nothing has begun.
    fn failing(&self, check_mode: bool) -> Failing {
        let next = format!("cluster {} did not reach the requested state: {}", self.cluster, self.next);
        let and = |more: &str| if check_mode { next.clone() } else { format!("{next}. {more}") };
        Failing {
            replacing: and("Until all of its hosts are done, etcd does not start on any of them"),
            starting: and("Until then, its members may serve data that was not checked: keep clients away from them"),
        }
    }
}

impl Note {
    /// The file with the record for this phase.
    fn file(&self, phase: Phase) -> File {
        let note = Self { phase, ..self.clone() };
        let content = serde_json::to_string_pretty(&note).unwrap_or_default() + "\n";
        File::Present { path: NOTE.to_owned(), mode: "0600", content }
    }
}

fn fence() -> File {
    let content = format!(
        "# Managed by quorum.etcd: a restore is in progress. Finish it with ./etcd-restore.yml, or undo it with its tag etcd_rollback.\n\
         [Unit]\nAssertPathExists=!{FENCE}\n"
    );
    File::Present { path: FENCE.to_owned(), mode: "0644", content }
}
