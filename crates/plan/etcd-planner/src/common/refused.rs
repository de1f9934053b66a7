//! Refusals that end the plan of a cluster, as an error that `?` passes on.

use etcd_errors::Refusal;

/// The problems that prevent any further step on a cluster.
#[derive(Debug, derive_more::From)]
pub(crate) struct Refused(pub(crate) Vec<Refusal>);

impl From<Refusal> for Refused {
    fn from(problem: Refusal) -> Self {
        Self(vec![problem])
    }
}

/// Fails with these problems, if there are any.
pub(crate) fn refuse(problems: impl IntoIterator<Item = Refusal>) -> Result<(), Refused> {
    let problems = Vec::from_iter(problems);
    if problems.is_empty() { Ok(()) } else { Err(Refused(problems)) }
}
