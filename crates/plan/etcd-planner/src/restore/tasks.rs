//! The steps on each host in the format of the role, and the messages for failures.

use self::Step::{Preparing, Replacing, Starting};
use super::plan::Plan;
use crate::common::kubernetes::Release;
use crate::common::restore_record::FENCE;
use crate::common::steps::{StepList, Task};
use etcd_errors::Refusal;
use etcd_facts::{Context, Directory, File, MEMBER_RECORD, Phase, RESTORE_RECORD, ROLLBACK_RECORD, RestoreRecord};
use serde::Serialize;
use std::collections::BTreeMap;

/// A step in its phase. The advice after a failure depends on the phase.
#[derive(Clone, Copy, Debug, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(tag = "phase", rename_all = "snake_case")]
pub(super) enum Step {
    Preparing(Action),
    Replacing(Action),
    Starting(Action),
}

/// What a step does, in the order in which a run does it. The role has a file of tasks with each name.
#[derive(Clone, Copy, Debug, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(tag = "name", rename_all = "snake_case")]
pub(super) enum Action {
    /// Give a static pod's host the programs of `etcd_archive`.
    UnpackPrograms {
        release: Release,
    },
    /// Try the restore or the rollback in check mode, and plan with the result.
    Predict,
    /// Copy the snapshot to the host, and plan with the result.
    Send,
    /// End the run, because a host is not ready.
    GiveUp,
    /// Record the restore, and prevent etcd from starting.
    Record,
    StopControlPlane,
    Stop,
    /// Configure a host that was prepared for the restore as a member of an existing cluster.
    FinishBootstrap,
    Restore,
    /// Rename the restored data of a host that had none before.
    Empty,
    /// Put the previous data back.
    RollBack,
    AllowStart,
    Start,
    SetPassword,
    /// Give root the cluster's generated password, without knowing that of the snapshot.
    AlignPassword,
    Verify,
    StartControlPlane,
    /// Before the kubelets restart, which have to start the pods first.
    #[serde(rename = "await_api_servers")]
    AwaitStart,
    RestartKubelets,
    AwaitApiServers,
    /// Complete the record.
    Finish,
    RemoveCopy,
    Report,
}

/// What the run has done before a plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Progress {
    Inspected,
    Predicted,
    Sent,
}

/// The result of `state=restore` and `state=restore_ready`.
#[derive(Debug, Serialize)]
pub struct RestorePlan {
    steps: Vec<Task<Step>>,
    restore: Plan,
    hosts: BTreeMap<String, Host>,
    failing: Failing,
    /// The directories of the [`Files`].
    directories: Vec<Directory>,
    /// For `finish_bootstrap`.
    serving_config: BTreeMap<&'static str, &'static str>,
    /// Why the restore does not begin. `None` before the hosts were asked.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) refusals: Option<Vec<Refusal>>,
}

/// The plan for one host.
#[derive(Debug, Serialize)]
struct Host {
    /// Whether the snapshot replaces its data.
    restores: bool,
    /// Whether its previous data is put back.
    returns: bool,
    /// What the host's record contains about the previous data.
    time: Option<String>,
    former_member_id: Option<String>,
    /// The user and the group of the restored data. That of a static pod keeps its owner.
    owner: Option<&'static str>,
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
    pub(super) fn for_role(self, progress: Progress, context: &Context) -> RestorePlan {
        let steps = self.steps(progress, context.check_mode);
        let delegate = self.hosts.iter().find(|host| steps.has(Starting(Action::Start), host));
        let hosts = self.hosts.iter().map(|host| (host.clone(), self.host(host, &steps, delegate == Some(host))));
        RestorePlan {
            steps: steps.tasks(context.check_mode),
            hosts: hosts.collect(),
            failing: self.failing(context.check_mode),
            directories: self.directories(),
            serving_config: [("initial-cluster-state", "existing")].into(),
            refusals: None,
            restore: self,
        }
    }

    fn has_unit(&self, host: &str) -> bool {
        self.supervised.iter().all(|other| other != host)
    }

    fn directories(&self) -> Vec<Directory> {
        let drop_ins = Directory::new("/etc/systemd/system/etcd.service.d", "root", "0755");
        let drop_ins = self.hosts.iter().any(|host| self.has_unit(host)).then_some(drop_ins);
        std::iter::once(Directory::new("/var/lib/etcd-restore", "root", "0700")).chain(drop_ins).collect()
    }

    /// The API server beside a static pod knows only that member, so it stays down with one that has no data.
    fn starting_control_plane(&self) -> impl Iterator<Item = &String> {
        self.kubernetes.control_plane.iter().filter(|host| self.has_unit(host) || !self.empty.contains(host))
    }

    /// With an alarm from the snapshot, API servers cannot write, and may not become ready until a recovery has ended it.
    pub(super) fn awaited_api_servers(&self) -> impl Iterator<Item = &String> {
        self.starting_control_plane()
            .filter(|_| self.snapshot.as_ref().is_none_or(|snapshot| snapshot.alarms.is_empty()))
    }

    fn add_kubernetes(&self, steps: &mut StepList<Step>, progress: Progress) {
        let unpacks = self.moves && !self.rollback && progress == Progress::Inspected;
        for (host, release) in &self.kubernetes.pods {
            steps.add_due(release.map(|release| (Preparing(Action::UnpackPrograms { release }), unpacks)), host);
        }
        steps.add_all(Replacing(Action::StopControlPlane), self.kubernetes.control_plane.iter().filter(|_| self.moves));
        steps.add_all(Starting(Action::StartControlPlane), self.starting_control_plane());
        steps.add_all(Starting(Action::RestartKubelets), self.starting_control_plane().chain(&self.kubernetes.workers));
        for action in [Action::AwaitStart, Action::AwaitApiServers] {
            steps.add_all(Starting(action), self.awaited_api_servers());
        }
    }

    fn steps(&self, progress: Progress, check_mode: bool) -> StepList<Step> {
        let mut steps = StepList::default();
        for host in &self.hosts {
            let (noted, has_data) = (self.notes.contains_key(host), !self.empty.contains(host));
            let all = [
                (Preparing(Action::Predict), self.moves && progress == Progress::Inspected),
                (Preparing(Action::Send), self.sends && progress == Progress::Predicted),
                (Preparing(Action::GiveUp), !self.refused.is_empty()),
                (Replacing(Action::Record), self.moves && noted),
                (Replacing(Action::Stop), self.moves),
                (Replacing(Action::FinishBootstrap), self.moves && self.prepared.contains(host)),
                (Replacing(Action::Restore), self.moves && !self.rollback),
                (Replacing(Action::Empty), self.moves && self.rollback && !has_data),
                (Replacing(Action::RollBack), self.moves && self.rollback && noted && has_data),
                (Starting(Action::AllowStart), true),
                (Starting(Action::Start), has_data),
                (Starting(Action::SetPassword), self.changes_password && !check_mode),
                (Starting(Action::Verify), !check_mode),
                (Starting(Action::Finish), noted),
                (Starting(Action::RemoveCopy), true),
                (Starting(Action::Report), !check_mode),
            ];
            steps.add_due(all, host);
        }
        let ours = self.hosts.iter().find(|host| self.has_unit(host) && !self.empty.contains(host));
        steps.add_all(Starting(Action::AlignPassword), ours.filter(|_| self.keeps_password && !check_mode));
        self.add_kubernetes(&mut steps, progress);
        steps
    }

    fn host(&self, host: &str, steps: &StepList<Step>, is_delegate: bool) -> Host {
        let note = self.notes.get(host);
        Host {
            restores: steps.has(Replacing(Action::Restore), host),
            returns: steps.has(Replacing(Action::RollBack), host),
            time: note.map(|note| note.time.clone()),
            former_member_id: note.and_then(|note| note.former_member_id.clone()),
            owner: self.has_unit(host).then_some("etcd"),
            hash: is_delegate,
            contents_at: self.revision.filter(|_| is_delegate && !self.rollback),
            files: self.files(note, self.has_unit(host)),
        }
    }

    fn files(&self, note: Option<&RestoreRecord>, has_unit: bool) -> Files {
        let (starts, ends) =
            if self.rollback { (Phase::Returned, Phase::Returned) } else { (Phase::Starting, Phase::Restored) };
        let noted = |phase| note.map(|note| record_file(note, phase));
        // The restored member has another ID. The record of the host's member is written again once it serves.
        // Any other supervisor keeps its member down once it is stopped.
        let fencing = [fence(), File::absent(MEMBER_RECORD)].into_iter().filter(|_| has_unit && note.is_some());
        Files {
            stop: note.map(|note| record_file(note, note.phase)).into_iter().chain(fencing).collect(),
            // The record is kept until the restore is checked, because only it shows what is left to do.
            start: noted(starts).into_iter().chain([File::absent(FENCE)]).collect(),
            end: match noted(ends) {
                Some(file) if self.rollback => {
                    vec![File { path: ROLLBACK_RECORD.into(), ..file }, File::absent(RESTORE_RECORD)]
                }
                file => file.into_iter().collect(),
            },
        }
    }

    /// The messages for a run that fails. In check mode, nothing has begun.
    fn failing(&self, check_mode: bool) -> Failing {
        let next = format!("cluster {} did not reach the requested state: {}", self.cluster, self.next);
        let and = |more: &str| if check_mode { next.clone() } else { format!("{next}. {more}") };
        Failing {
            replacing: and("Until all of its hosts are done, etcd does not start on any of them"),
            starting: and(if self.kubernetes.control_plane.is_empty() {
                "Until then, its members may serve data that was not checked: keep clients away from them"
            } else {
                "Until then, the control plane of Kubernetes may be down"
            }),
        }
    }
}

/// The file with the record in this phase.
fn record_file(note: &RestoreRecord, phase: Phase) -> File {
    let note = RestoreRecord { phase, ..note.clone() };
    let content = serde_json::to_string_pretty(&note).unwrap_or_default() + "\n";
    File::text(RESTORE_RECORD, content).mode("0600")
}

fn fence() -> File {
    let content = format!(
        "# Managed by quorum.etcd: a restore is in progress. Finish it with ./etcd-restore.yml, or undo it with its tag etcd_rollback.\n\
         [Unit]\nAssertPathExists=!{FENCE}\n"
    );
    File::text(FENCE, content)
}
