//! The result of comparing a value of a host with its limit.

/// How serious a value is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, derive_more::Display)]
#[display(rename_all = "snake_case")]
pub(super) enum Verdict {
    Ok,
    /// Allowed, but not advisable.
    Warning,
    Problem,
}

/// A value of a host, compared with its limit.
#[derive(Clone, Debug)]
pub(super) struct Comparison {
    pub(super) name: &'static str,
    pub(super) value: String,
    pub(super) limit: String,
    pub(super) verdict: Verdict,
    /// The cause and the next step, if the verdict is not `Ok`.
    pub(super) message: String,
}

impl Comparison {
    /// The result for a value that could not be measured.
    pub(super) fn unknown(name: &'static str, verdict: Verdict, message: String) -> Self {
        Self { name, value: "unknown".into(), limit: "-".into(), verdict, message }
    }
}
