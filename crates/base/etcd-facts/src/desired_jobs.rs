//! The jobs that belong on a host, and how the installed ones differ.

use crate::job_variable::JobVariable;
use crate::{ClientFiles, Job, Policy};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;
use std::path::PathBuf;

/// The jobs of a host that a run manages.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Jobs {
    /// The name of the member's cluster.
    pub cluster: String,
    /// The member.
    pub member: JobMember,
    /// The jobs, in the order of [`Job::ALL`].
    pub desired: Vec<DesiredJob>,
    /// The kind of run.
    pub run: JobRun,
    /// What happens to files of others.
    pub foreign_files: Policy,
    /// The address and port at which node_exporter has to serve the metrics.
    pub node_exporter: Option<String>,
}

/// The kinds of run that manage jobs. In all of them, an unset variable keeps its installed value, which may be from `-e` or another
/// play, because a default could end copies or delete snapshots.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum JobRun {
    /// A run of the jobs' own role. A job that cannot be installed fails the run.
    OwnRole,
    /// A run of role `etcd`. A job that cannot be installed is a warning.
    Cluster,
    /// The same after the step that writes the member's files, which include the program and the keys of [`JobMember`].
    Configured,
}

/// A job as the inventory has it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct DesiredJob {
    /// The job.
    pub job: Job,
    /// Whether it belongs on the host.
    pub presence: Presence,
    /// Those of its variables that are set, in their plain form.
    pub variables: Map<String, Value>,
    /// The defaults and notations of all its variables.
    pub definitions: BTreeMap<String, JobVariable>,
    /// Why one of them cannot be used.
    pub invalid: Option<String>,
}

/// Whether a job belongs on a host.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum Presence {
    /// It does.
    Present,
    /// It does not.
    Absent,
    /// It does if the host has it, or joins members that have it.
    AsInstalled,
    /// It stays as it is installed, and a member of ours that lacks it gets it.
    ByDefault,
}

/// What the settings of jobs say about their member, with the names of their keys.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct JobMember {
    /// Its name.
    pub member: String,
    /// The client URLs, its own first.
    pub endpoints: Vec<String>,
    /// The files with which jobs connect.
    #[serde(flatten)]
    pub files: ClientFiles,
    /// Its certificate, if jobs connect with another one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cert_file: Option<String>,
    /// Whether the inventory asks for authentication.
    pub authentication: bool,
    /// The executable.
    pub etcd: String,
    /// Its data directory.
    pub data_dir: PathBuf,
    /// Its WAL directory, if that is separate.
    pub wal_dir: Option<PathBuf>,
    /// The members that are meant to stay learners.
    pub learners: Vec<String>,
}

impl JobMember {
    /// Those keys that a job has. Beside the member of another installer, the user `etcd` may not exist.
    #[must_use]
    pub fn keys(&self, job: Job, has_other_installer: bool) -> Map<String, Value> {
        const CONNECTION: [&str; 5] = ["member", "endpoints", "ca_cert", "client_cert", "client_key"];
        let mut all = json!(self);
        all["user"] = if has_other_installer { "nobody" } else { "etcd" }.into();
        let keys = CONNECTION.iter().chain(job.spec().of_member);
        keys.filter_map(|key| Some(((*key).to_owned(), all.get(key)?.clone()))).collect()
    }
}

/// How a job on a host differs from the desired one.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(rename_all = "snake_case")]
pub enum Difference {
    /// It is not installed.
    Missing,
    /// These variables, files or units differ.
    Outdated(Vec<String>),
    /// It is no longer desired.
    Obsolete,
    /// It keeps these settings, as `NAME: VALUE`, which are neither in the inventory nor the defaults.
    Unlisted(Vec<String>),
    /// It cannot be made as desired.
    Blocked {
        /// The reason, and the next step.
        cause: String,
        /// The code of the host's refusal. `None` for other failures.
        code: Option<etcd_errors::Code>,
        /// The missing file, if the values of another member would do.
        lost: Option<PathBuf>,
    },
}
