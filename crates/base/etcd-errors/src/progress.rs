//! What a run has changed before it is refused, and the sentence that says so.

/// What is known of the run so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Progress {
    /// A module on a host knows only that it has changed nothing itself.
    #[default]
    Unknown,
    /// The run has only inspected.
    Unchanged,
    /// A move to TLS or a rotation of the CA is past its first round.
    LaterRound,
    /// A recovery is past its first pass.
    Repaired,
    /// A recovery lets members join that it has removed.
    Rejoining,
    /// An upgrade is past its first step.
    Upgraded,
    /// It differs between applications, so each refusal says what is as it was.
    PerRefusal,
}

impl Progress {
    /// The end of a failure's message.
    pub(crate) fn sentence(self) -> Option<&'static str> {
        Some(match self {
            Self::Unknown if crate::Invocation::current().program.is_some() => "Nothing was changed.",
            Self::Unknown => "Nothing was changed by this task.",
            Self::Unchanged => "Nothing was changed on any host.",
            Self::LaterRound => {
                "The earlier rounds of this run have changed hosts: correct that, and run the same command again to \
                 continue."
            }
            Self::Repaired => "What this run has repaired before that stays.",
            Self::Rejoining => {
                "What this recovery has done before that stays: a member that it has removed joins with \
                 etcd_init=existing."
            }
            Self::Upgraded => {
                "Members were upgraded before that, and keep their versions: run the same command again to continue."
            }
            Self::PerRefusal => return None,
        })
    }
}
