//! Refusals as values, and the failure that reports those of many hosts in one message.

use crate::{Code, Command, ErrorKind, Failure, Progress};
use serde::{Serialize, Serializer};

/// Why a run does not do what was requested, and how to continue.
#[derive(Clone, Debug, Serialize, PartialEq, Eq, derive_more::Display)]
#[display("{message}")]
pub struct Refusal {
    /// Identifies it.
    pub code: Code,
    /// The cluster or the hosts, separated by commas. Empty if it concerns the whole run.
    pub subject: String,
    /// The commands that the message suggests.
    #[serde(serialize_with = "with_text")]
    pub remedies: Vec<Command>,
    /// A sentence without a period, with the subject, the cause and the next step.
    pub message: String,
    /// The work that it forbids. A run without any of that only warns.
    #[serde(skip)]
    pub blocks: &'static [Work],
}

/// A kind of step that the tags of a run select.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Work {
    /// Whatever the run does. A refusal blocks this unless it declares less, so a check that says nothing is never only a warning.
    Any,
    /// Installing a release.
    Install,
    /// Writing the files of a member.
    Configure,
    /// Issuing certificates.
    Certify,
    /// Starting members.
    Start,
}

/// Adds to each command its `text` in the message, by which the callback finds it there.
fn with_text<S: Serializer>(commands: &[Command], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(commands.iter().map(|command| {
        let mut fields = serde_json::json!(command);
        fields["text"] = command.to_string().into();
        fields
    }))
}

/// Makes a [`Refusal`] of a code, a subject and named remedies; after the semicolon come the arguments of `format!`, which
/// can use those names: `refusal!(DataLost, host, recover = Playbook::Recover; "{host} has no data: {recover}")`.
#[macro_export]
macro_rules! refusal {
    ($code:ident, $subject:expr $(, $name:ident = $remedy:expr)*; $($message:tt)+) => {{
        $(let $name: $crate::Command = $remedy.into();)*
        let message = format!($($message)+);
        $crate::Refusal { remedies: vec![$($name),*], ..$crate::Refusal::new($crate::Code::$code, $subject.to_string(), message) }
    }};
}

/// Like [`refusal!`], as the failure of a module. It has no subject, because it concerns the task's own host.
/// `CaExpired as Conflict` keeps the kind of error that this module has always returned, where the code has another one.
#[macro_export]
macro_rules! refused {
    ($code:ident as $kind:ident $($rest:tt)+) => {
        $crate::Failure { kind: $crate::ErrorKind::$kind, ..$crate::refused!($code $($rest)+) }
    };
    ($code:ident $($rest:tt)+) => {
        $crate::Failure::from($crate::refusal!($code, "" $($rest)+))
    };
}

impl Refusal {
    /// One without remedies, for a code or a message that is computed.
    pub fn new(code: Code, subject: impl Into<String>, message: String) -> Self {
        Self { code, subject: subject.into(), remedies: Vec::new(), message, blocks: &[Work::Any] }
    }

    /// Declares that it forbids only this work.
    #[must_use]
    pub fn blocking(self, blocks: &'static [Work]) -> Self {
        Self { blocks, ..self }
    }

    /// Adds a remedy, and appends it to the message after its purpose.
    #[must_use]
    pub fn or(self, purpose: &str, remedy: impl Into<Command>) -> Self {
        let remedy = remedy.into();
        Self { message: format!("{self}; {purpose} {remedy}"), ..self }.suggesting([remedy])
    }

    /// Adds remedies that the message has already.
    #[must_use]
    pub fn suggesting(mut self, remedies: impl IntoIterator<Item = impl Into<Command>>) -> Self {
        self.remedies.extend(remedies.into_iter().map(Into::into));
        self
    }

    /// Their messages.
    #[must_use]
    pub fn messages(refusals: &[Self]) -> Vec<String> {
        refusals.iter().map(Self::to_string).collect()
    }

    /// Their messages as one sentence.
    #[must_use]
    pub fn join(refusals: &[Self]) -> String {
        Self::messages(refusals).join("; ")
    }

    /// For `serialize_with`, where a result has a list of strings.
    pub fn serialize_messages<S: Serializer>(refusals: &[Self], serializer: S) -> Result<S::Ok, S::Error> {
        Self::messages(refusals).serialize(serializer)
    }
}

impl From<Refusal> for Failure {
    fn from(refusal: Refusal) -> Self {
        let failure = Self::of_kind(refusal.code.kind(), refusal.to_string());
        Self { code: Some(refusal.code), ..failure }.with("refusals", [refusal])
    }
}

impl From<Refusal> for String {
    fn from(refusal: Refusal) -> Self {
        refusal.message
    }
}

/// Problems fail the run; warnings do not.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Findings {
    /// What is refused.
    pub problems: Vec<Refusal>,
    /// Sentences without a period, for what is allowed but not advisable.
    pub warnings: Vec<String>,
    /// What the run has changed so far.
    pub progress: Progress,
}

impl Findings {
    /// None yet, in a run that has come this far.
    #[must_use]
    pub fn new(progress: Progress) -> Self {
        Self { progress, ..Self::default() }
    }

    /// Adds these as problems, or else as warnings.
    pub fn refuse_if(&mut self, refuses: bool, refusals: impl IntoIterator<Item = Refusal>) {
        if refuses {
            self.problems.extend(refusals);
        } else {
            self.warnings.extend(refusals.into_iter().map(String::from));
        }
    }

    /// Fails with all problems if one of them blocks work that the run `does`. Otherwise they become warnings.
    pub fn report_for(&mut self, does: impl Fn(Work) -> bool) -> Result<(), Failure> {
        if !self.problems.iter().flat_map(|problem| problem.blocks).any(|work| *work == Work::Any || does(*work)) {
            self.only_warn();
        }
        self.report()
    }

    /// Turns the problems into warnings.
    pub fn only_warn(&mut self) {
        self.warnings.extend(self.problems.drain(..).map(String::from));
    }

    /// Fails if there are problems.
    ///
    /// # Errors
    ///
    /// All problems in one message, and the warnings. The kind is `quorum_risk` if any problem has it, or else that of the first.
    pub fn report(&self) -> Result<(), Failure> {
        let kinds = self.problems.iter().map(|refusal| refusal.code.kind());
        let Some(kind) = kinds.min_by_key(|kind| *kind != ErrorKind::QuorumRisk) else { return Ok(()) };
        let count = self.problems.len();
        let intro = if count == 1 { String::new() } else { format!("{count} problems: ") };
        let problems = Refusal::join(&self.problems);
        // The last one may end with a question: did you mean log-level?
        let end = if problems.ends_with('?') { "" } else { "." };
        let msg = match self.progress.sentence() {
            Some(progress) => format!("{intro}{problems}{end} {progress}"),
            None => problems,
        };
        let code = self.problems.first().map(|first| first.code);
        let failure = Failure { code, warnings: self.warnings.clone(), ..Failure::of_kind(kind, msg) };
        Err(failure.with_problems(Refusal::messages(&self.problems)).with("refusals", &self.problems))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Force, Playbook};
    use serde_json::json;

    #[test]
    fn a_failure_has_the_refusals_as_data_and_the_kind_of_the_worst() {
        let lost =
            refusal!(DataLost, "a", recover = Playbook::Recover.run().limit("a"); "{} is empty: {recover}", "/d");
        let mut findings = Findings { problems: vec![lost], ..Findings::new(Progress::Unchanged) };
        let failure = findings.report().unwrap_err();
        let message = "/d is empty: ./etcd-recover.yml -l a";
        let remedy = json!({ "playbook": "etcd_recover", "limit": "a", "tags": [], "variables": {}, "force": [],
            "text": "./etcd-recover.yml -l a" });
        let refusal = json!({ "code": "data_lost", "subject": "a", "remedies": [remedy], "message": message });
        assert_eq!(json!(failure.details), json!({ "problems": [message], "refusals": [refusal] }));
        assert_eq!(failure.kind, ErrorKind::Conflict);

        findings.problems.push(refusal!(VoterDown, "etcd"; "b is down").or("anyway:", Force::Remove));
        let failure = findings.report().unwrap_err();
        let problems = format!("2 problems: {message}; b is down; anyway: -e etcd_force=remove");
        assert_eq!(failure.msg, format!("{problems}. Nothing was changed on any host."));
        assert_eq!(failure.kind, ErrorKind::QuorumRisk);
    }

    #[test]
    fn a_module_that_does_not_know_the_run_speaks_only_of_its_task() {
        let findings = Findings { problems: vec![refusal!(NoSpace, "a"; "a is full")], ..Findings::default() };
        assert_eq!(findings.report().unwrap_err().msg, "a is full. Nothing was changed by this task.");
    }
}
