//! Why an operation has failed.

use crate::Code;
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::path::Path;

/// The kind of a failure. Playbooks may test `error.kind`; the set is closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, derive_more::Display)]
#[serde(rename_all = "snake_case")]
#[display(rename_all = "snake_case")]
pub enum ErrorKind {
    /// No endpoint answered.
    Unreachable,
    /// Wrong certificates: unknown authority, expired, wrong name, or none.
    Tls,
    /// Wrong user or password, or missing permissions.
    Auth,
    /// The cluster answers, but has no leader.
    NoLeader,
    /// The change could cost the cluster its quorum.
    QuorumRisk,
    /// The current state contradicts the request.
    Conflict,
    /// The version of etcd does not allow it.
    VersionGate,
    /// The options are wrong.
    InvalidOption,
    /// The host's files, processes or permissions prevent it.
    Io,
    /// It took too long.
    Timeout,
    /// A bug of the module itself.
    Internal,
}

/// The kinds that need only a message. The others are refusals, which the collection makes from a code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "ErrorKind describes them")]
pub enum Fault {
    Unreachable,
    Tls,
    Auth,
    NoLeader,
    InvalidOption,
    Io,
    Timeout,
    Internal,
}

/// How the standard library shows `ENOSPC`, also within the errors of other libraries.
const DISK_FULL: &str = "(os error 28)";

/// A cause of a failure that some callers know a way around.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// A file system has no space left.
    DiskFull,
    /// etcd's database has reached its quota.
    QuotaExceeded,
    /// The cluster has the alarm CORRUPT.
    CorruptAlarm,
    /// A compaction has removed the revision.
    Compacted,
    /// The member has not reached the revision.
    FutureRevision,
    /// Only the leader takes the request.
    NotLeader,
    /// Nobody reads the output any more.
    OutputClosed,
}

impl From<Fault> for ErrorKind {
    fn from(fault: Fault) -> Self {
        match fault {
            Fault::Unreachable => Self::Unreachable,
            Fault::Tls => Self::Tls,
            Fault::Auth => Self::Auth,
            Fault::NoLeader => Self::NoLeader,
            Fault::InvalidOption => Self::InvalidOption,
            Fault::Io => Self::Io,
            Fault::Timeout => Self::Timeout,
            Fault::Internal => Self::Internal,
        }
    }
}

/// A failure as the user sees it: one sentence that names the thing, the cause and the next step.
#[derive(Clone, Debug, derive_more::Display)]
#[display("{msg}")]
pub struct Failure {
    /// Its kind.
    pub kind: ErrorKind,
    /// The message.
    pub msg: String,
    /// The code of its first refusal.
    pub code: Option<Code>,
    /// Its problems alone, if the message also speaks of the run.
    pub cause: Option<String>,
    /// Its cause, for callers that know a way around it.
    pub obstacle: Option<Obstacle>,
    /// The file or the directory that could not be written.
    pub path: Option<Box<Path>>,
    /// Further values of the result, such as the observed members.
    pub details: Box<Map<String, Value>>,
    /// Warnings from before the failure.
    pub warnings: Vec<String>,
}

impl Failure {
    /// A failure of this kind with this message.
    pub fn new(fault: Fault, msg: impl Into<String>) -> Self {
        Self::of_kind(fault.into(), msg.into())
    }

    pub(crate) fn of_kind(kind: ErrorKind, msg: String) -> Self {
        let (details, warnings) = Default::default();
        Self { kind, msg, code: None, cause: None, obstacle: None, path: None, details, warnings }
    }

    /// One failure with the messages of all. Its kind and details are those of the first that `decides`, or else of the last.
    pub fn joined(failures: Vec<Self>, decides: impl Fn(ErrorKind) -> bool) -> Self {
        let msg = failures.iter().map(|failure| failure.msg.as_str()).join("; ");
        match failures.into_iter().reduce(|first, next| if decides(first.kind) { first } else { next }) {
            Some(decisive) => Self { msg, ..decisive },
            None => Self::new(Fault::Unreachable, msg),
        }
    }

    /// Wrong options.
    pub fn invalid_option(msg: impl Into<String>) -> Self {
        Self::new(Fault::InvalidOption, msg)
    }

    /// An error of the host's files, processes or permissions: `cannot {what}: {error}`.
    pub fn io(what: impl std::fmt::Display, error: impl std::fmt::Display) -> Self {
        let error = error.to_string();
        let obstacle = error.contains(DISK_FULL).then_some(Obstacle::DiskFull);
        Self { obstacle, ..Self::new(Fault::Io, format!("cannot {what}: {error}")) }
    }

    /// Notes the file or the directory that could not be written.
    #[must_use]
    pub fn at(self, path: &Path) -> Self {
        Self { path: Some(path.into()), ..self }
    }

    /// Adds a value to the result.
    #[must_use]
    pub fn with(mut self, name: &str, value: impl Serialize) -> Self {
        let value = serde_json::to_value(value).unwrap_or_else(|error| error.to_string().into());
        self.details.insert(name.into(), value);
        self
    }

    /// Adds each field of a struct to the result.
    #[must_use]
    pub fn with_fields(mut self, fields: impl Serialize) -> Self {
        self.details.extend(object(fields));
        self
    }

    /// Adds the problems that the message lists.
    #[must_use]
    pub fn with_problems(self, problems: Vec<String>) -> Self {
        Self { cause: Some(problems.join("; ")), ..self }.with("problems", problems)
    }

    /// Puts `context: ` before the sentence.
    #[must_use]
    pub fn context(mut self, context: impl std::fmt::Display) -> Self {
        self.msg = format!("{context}: {}", self.msg);
        self
    }

    /// Whether the cause may be temporary, as during an election.
    #[must_use]
    pub fn is_passing(&self) -> bool {
        matches!(self.kind, ErrorKind::NoLeader | ErrorKind::Unreachable | ErrorKind::Timeout)
    }
}

impl std::error::Error for Failure {}

/// The fields of a struct.
fn object(fields: impl Serialize) -> Map<String, Value> {
    match serde_json::to_value(fields) {
        Ok(Value::Object(object)) => object,
        _ => Map::new(),
    }
}
