//! Which of the scripts was called.

/// The script's task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    Add,
    Remove,
    Status,
}

impl Action {
    /// The name of the script.
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Add => "etcd-add",
            Self::Remove => "etcd-rm",
            Self::Status => "etcd-status",
        }
    }
}
