//! What a task can do to the unit.

#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Step {
    Enable,
    Disable,
    Start,
    Restart,
    /// A restart of a member that does not serve.
    #[serde(rename = "restart")]
    RestartNotServing,
    Stop,
    Reset,
    Unmark,
    Note,
}
