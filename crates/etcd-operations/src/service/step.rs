//! What a task can do to the unit.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    Enable,
    Disable,
    Start,
    Restart,
    /// A restart of a member that does not serve.
    RestartNotServing,
    Stop,
    Reset,
    ForceNewCluster,
    Unmark,
    Note,
}

impl Step {
    pub(super) fn verb(self) -> &'static str {
        match self {
            Self::Enable => "enable",
            Self::Disable => "disable",
            Self::Start => "start",
            Self::Restart | Self::RestartNotServing => "restart",
            Self::Stop => "stop",
            Self::Reset => "reset",
            Self::ForceNewCluster => "alone",
            Self::Unmark => "unmark",
            Self::Note => "note",
        }
    }
}
