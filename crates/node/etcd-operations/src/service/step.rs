//! The steps that bring a member to the desired state. Pure.

use super::quorum::QuorumRole;
use etcd_host::supervisor::{ProcessPhase, SupervisedState};

#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub(crate) enum Step {
    Enable,
    Disable,
    Start,
    Restart,
    /// A restart of a member that does not serve.
    #[strum(serialize = "restart")]
    RestartNotServing,
    Stop,
    Reset,
    Unmark,
    Note,
}

/// The requested state of a member that runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Request {
    /// Whether to restart it if its configuration has changed.
    pub(crate) restarts: bool,
    /// Whether to restart it in any case.
    pub(crate) always: bool,
    pub(crate) enabled: bool,
}

/// `pending` is whether its configuration has changed since its start.
pub(super) fn to_start(request: Request, state: &SupervisedState, pending: bool, quorum_role: QuorumRole) -> Vec<Step> {
    let mut steps = Vec::from_iter((request.enabled && state.is_enabled == Some(false)).then_some(Step::Enable));

    if state.is_down() {
        steps.push(Step::Start);
    } else if request.restarts && (pending || request.always) {
        // Always with a check: another member may have lost the quorum with the same configuration.
        steps.push(Step::Restart);
    } else if pending && quorum_role != QuorumRole::Needed {
        steps.push(Step::RestartNotServing);
    }
    steps
}

/// With `force`, a failure is reset: a member that was removed from its cluster exits by itself, which is not a problem.
pub(super) fn to_stop(enabled: bool, force: bool, state: &SupervisedState) -> Vec<Step> {
    let mut steps = Vec::from_iter(state.may_run().then_some(Step::Stop));
    steps.extend((force && state.phase == ProcessPhase::Failed).then_some(Step::Reset));
    steps.extend((!enabled && state.is_enabled == Some(true)).then_some(Step::Disable));
    steps
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_facts::Unit;
    use proptest::prelude::*;
    use test_case::test_case;

    fn unit(active_state: &str, sub_state: &str) -> SupervisedState {
        Unit {
            active_state: active_state.into(),
            sub_state: sub_state.into(),
            main_pid: u32::from(matches!(sub_state, "start" | "running")),
            unit_file_state: "enabled".into(),
            ..Unit::default()
        }
        .into()
    }

    #[test_case("inactive", "dead", false, QuorumRole::NoLeader, &[Step::Start]; "stopped")]
    #[test_case("failed", "failed", false, QuorumRole::NoLeader, &[Step::Start]; "failed")]
    #[test_case("activating", "auto-restart", false, QuorumRole::NoLeader, &[Step::Start]; "waits for an automatic restart")]
    #[test_case("activating", "auto-restart", true, QuorumRole::NoLeader, &[Step::Start]; "waits for an automatic restart, with a changed configuration")]
    #[test_case("activating", "start", true, QuorumRole::NoLeader, &[Step::RestartNotServing]; "not ready, with a changed configuration")]
    #[test_case("activating", "start-pre", false, QuorumRole::NoLeader, &[]; "not ready, without changes")]
    #[test_case("active", "running", true, QuorumRole::NoLeader, &[Step::RestartNotServing]; "without a leader, with a changed configuration")]
    #[test_case("active", "running", false, QuorumRole::NoLeader, &[]; "without a leader, without changes")]
    #[test_case("activating", "start", true, QuorumRole::Dispensable, &[Step::RestartNotServing]; "not ready, and the others are a quorum")]
    #[test_case("activating", "start", true, QuorumRole::Needed, &[]; "not ready, and the others need its vote")]
    #[test_case("active", "running", true, QuorumRole::Needed, &[]; "serves, with a changed configuration")]
    fn steps_of_the_state_started(active: &str, sub: &str, pending: bool, quorum_role: QuorumRole, wanted: &[Step]) {
        let request = Request { restarts: false, always: false, enabled: true };
        assert_eq!(to_start(request, &unit(active, sub), pending, quorum_role), wanted);
    }

    proptest! {
        /// A member that is needed is restarted only on request, with a check.
        #[test]
        fn a_needed_member_is_restarted_only_on_request(restarts: bool, always: bool, pending: bool) {
            let request = Request { restarts, always, enabled: true };
            let planned = to_start(request, &unit("active", "running"), pending, QuorumRole::Needed);
            let restart = restarts && (pending || always);
            prop_assert_eq!(planned, if restart { vec![Step::Restart] } else { vec![] });
        }

        /// Without a changed configuration, no member is restarted.
        #[test]
        fn no_member_is_restarted_without_changes(serves: bool) {
            let quorum_role = if serves { QuorumRole::Needed } else { QuorumRole::NoLeader };
            for sub in ["running", "start", "start-pre"] {
                let active = if sub == "running" { "active" } else { "activating" };
                let request = Request { restarts: true, always: false, enabled: true };
                prop_assert_eq!(to_start(request, &unit(active, sub), false, quorum_role), vec![]);
            }
        }
    }

    #[test_case("active", "running", &[Step::Stop, Step::Disable]; "serves")]
    #[test_case("activating", "auto-restart", &[Step::Stop, Step::Disable]; "restarts in a loop")]
    #[test_case("inactive", "dead", &[Step::Disable]; "has exited by itself")]
    #[test_case("failed", "failed", &[Step::Reset, Step::Disable]; "has failed")]
    fn a_member_that_has_left_is_stopped_and_disabled(active: &str, sub: &str, wanted: &[Step]) {
        assert_eq!(to_stop(false, true, &unit(active, sub)), wanted);
    }

    #[test]
    fn only_force_resets_a_failure() {
        assert_eq!(to_stop(true, false, &unit("failed", "failed")), []);
    }
}
