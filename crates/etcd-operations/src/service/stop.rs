//! Stops a member, also after it has left its cluster.

use crate::service::restart::{guard, prepare_stop};
use crate::service::{Params, Step, bound, dead_peers, exit};
use ansible_protocol::{Context, Failure};
use etcd_host::systemd::{ALONE, Unit};

/// The steps that stop the unit. With `force`, a failed unit is reset: a member that was removed from its cluster exits
/// by itself, which is not a problem.
pub(crate) fn steps(enabled: bool, force: bool, unit: &Unit) -> Vec<Step> {
    let mut steps = Vec::new();
    steps.extend(unit.is_running().then_some(Step::Stop));
    steps.extend((force && unit.active_state == "failed").then_some(Step::Reset));
    steps.extend((!enabled && unit.is_enabled()).then_some(Step::Disable));
    steps
}

/// Stops the unit, and returns warnings. With `force`, it does not check the cluster, which may not exist any more or
/// need a certificate that is gone. etcd transfers its leadership by itself when it exits.
///
/// # Errors
///
/// Returns the refusal of the guard, kind `conflict` if another run does not finish in time, and failures of systemctl.
pub(crate) async fn carry_out(
    params: &Params,
    unit: &Unit,
    steps: &[Step],
    context: &Context,
    systemctl: &mut impl FnMut(&[&str]) -> Result<String, Failure>,
) -> Result<Vec<String>, Failure> {
    let name = params.name.as_str();
    let asks = steps.contains(&Step::Stop) && !params.force;
    if context.check_mode {
        if asks {
            guard(params, &params.session()?).await?;
        }
        let warning = if steps.contains(&Step::Stop) { bound::predict(&params.host, name, systemctl)? } else { None };
        return Ok(Vec::from_iter(warning));
    }
    // When this is dropped, at the end of the function, other runs see that this member is down.
    let guarded = if asks { Some(prepare_stop(params).await?) } else { None };
    let state = |systemctl: &mut dyn FnMut(&[&str]) -> Result<String, Failure>| {
        systemctl(&["show", name, "--property=ActiveState"]).map(|said| said.trim().replace("ActiveState=", ""))
    };
    // First, so that it does not start at the next boot if this run is interrupted.
    if steps.contains(&Step::Disable) {
        systemctl(&["disable", "--quiet", name])?;
    }
    let mut warnings = Vec::new();
    if steps.contains(&Step::Stop) {
        let units = bound::observe(name, systemctl)?;
        warnings.extend(bound::warning(&params.host, &units));
        bound::remember(name, name, units)?;
        if asks && !params.kill {
            exit::before_stop(name).await?;
        } else {
            dead_peers::disconnect(unit.main_pid);
        }
        // If all members stopped at the same time, each would wait for another one to take the leadership. A removed
        // member may have exited in the meantime, so `kill` may fail.
        if params.kill
            && let Err(failure) = systemctl(&["kill", "--signal=SIGKILL", name])
            && state(systemctl)? == "active"
        {
            return Err(failure);
        }
        systemctl(&["stop", ALONE, name])?;
    }
    // The unit may also fail while it stops.
    if params.force && !steps.is_empty() && state(systemctl)? == "failed" {
        systemctl(&["reset-failed", name])?;
    }
    warnings.extend(guarded.into_iter().flat_map(|guarded| guarded.warnings));
    Ok(warnings)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::service::State;
    use ansible_protocol::Fault;
    use etcd_cluster::block_on;
    use proptest::prelude::*;
    use serde_json::json;
    use test_case::test_case;

    /// A unit with a simulated systemctl.
    #[derive(Clone, Debug)]
    struct Fake {
        unit: Unit,
        /// Its state after it was stopped.
        stopped: &'static str,
        kill_fails: bool,
        calls: Vec<String>,
    }

    impl Fake {
        fn new(active_state: &str, file_state: &str, stopped: &'static str) -> Self {
            let unit = Unit {
                name: "etcd.service".into(),
                load_state: if file_state.is_empty() { "not-found" } else { "loaded" }.into(),
                active_state: active_state.into(),
                unit_file_state: file_state.into(),
                main_pid: u32::from(active_state == "active"),
                ..Unit::default()
            };
            Self { unit, stopped, kill_fails: false, calls: Vec::new() }
        }

        fn systemctl(&mut self, arguments: &[&str]) -> Result<String, Failure> {
            if arguments.contains(&"--property=BoundBy") {
                return Ok("BoundBy=\n".into());
            }
            self.calls.push(arguments[0].to_owned());
            match arguments[0] {
                "kill" if self.kill_fails => {
                    let msg =
                        "systemctl kill etcd failed: Failed to kill unit etcd.service: Unit etcd.service not loaded.";
                    return Err(Failure::new(Fault::Io, msg));
                }
                "kill" => (self.unit.active_state, self.unit.main_pid) = ("failed".into(), 0),
                "stop" if self.unit.active_state == "failed" => {}
                "stop" => (self.unit.active_state, self.unit.main_pid) = (self.stopped.into(), 0),
                "reset-failed" => self.unit.active_state = "inactive".into(),
                "disable" => self.unit.unit_file_state = "disabled".into(),
                "show" => return Ok(format!("ActiveState={}\n", self.unit.active_state)),
                other => panic!("systemctl {other}"),
            }
            Ok(String::new())
        }

        /// Calls the module on a host without certificates, whose cluster does not answer.
        fn stop(&mut self, check_mode: bool, kill: bool) -> Vec<Step> {
            let unit = self.unit.clone();
            self.stop_from(unit, check_mode, kill).unwrap()
        }

        /// The same with an earlier state of the unit.
        fn stop_from(&mut self, unit: Unit, check_mode: bool, kill: bool) -> Result<Vec<Step>, Failure> {
            let params: Params = serde_json::from_value(json!({
                "endpoints": ["https://192.0.2.1:2379"], "ca_cert": "/nonexistent", "timeout": 3600, "dial_timeout": 3600,
                "name": "etcd", "binary": "etcd", "host": "db-1", "state": "stopped", "restart_when": "needed", "enabled": false,
                "data_dir": "/nonexistent",
                "config_file": "/nonexistent", "ca_file": "/nonexistent", "runtime_dir": "/nonexistent", "force": true, "kill": kill,
                "predicted": [], "wait": true, "release_dir": "/nonexistent", "bin_dir": "/nonexistent", "check_v2_store": false,
                "delete_v2_store": false,                "downgrade": false,
            }))
            .unwrap();
            assert_eq!(params.state, State::Stopped);
            let context = Context { check_mode, ..Context::default() };
            let steps = steps(false, true, &unit);
            block_on(async {
                // Without a process, because only systemctl is simulated.
                carry_out(&params, &Unit::default(), &steps, &context, &mut |words: &[&str]| self.systemctl(words))
                    .await
            })?;
            Ok(steps)
        }
    }

    #[test_case("active", "enabled", "inactive", &["disable", "stop", "show"]; "serves, in a cluster that does not answer")]
    #[test_case("active", "", "inactive", &["stop", "show"]; "runs without a unit file")]
    #[test_case("activating", "enabled", "failed", &["disable", "stop", "show", "reset-failed"]; "restarts in a loop")]
    #[test_case("inactive", "enabled", "inactive", &["disable", "show"]; "has exited by itself")]
    #[test_case("failed", "enabled", "inactive", &["disable", "show", "reset-failed"]; "has failed")]
    #[test_case("failed", "", "inactive", &["show", "reset-failed"]; "has failed, without a unit file")]
    #[test_case("inactive", "", "inactive", &[]; "does not exist")]
    fn a_member_that_has_left_is_stopped_and_disabled(
        active: &str,
        file: &str,
        stopped: &'static str,
        wanted: &[&str],
    ) {
        let mut fake = Fake::new(active, file, stopped);
        let predicted = fake.stop(true, false);
        assert_eq!(fake.calls, Vec::<String>::new(), "check mode changes nothing");
        assert_eq!(fake.stop(false, false), predicted);
        assert_eq!(fake.calls, wanted);
        assert!(!fake.unit.is_running() && !fake.unit.is_enabled() && fake.unit.active_state == "inactive");
        assert_eq!(fake.stop(false, false), vec![]);
    }

    #[test]
    fn kill_does_not_wait_for_a_transfer_of_leadership() {
        let mut fake = Fake::new("active", "enabled", "inactive");
        fake.stop(false, true);
        assert_eq!(fake.calls, ["disable", "kill", "stop", "show", "reset-failed"]);
        assert_eq!(fake.unit.active_state, "inactive");
    }

    #[test_case("inactive", true; "it has exited")]
    #[test_case("active", false; "it still runs")]
    fn a_failed_kill_is_ignored_only_if_the_process_has_exited(state: &str, accepted: bool) {
        let earlier = Fake::new("active", "enabled", "inactive").unit;
        let mut fake = Fake::new(state, "enabled", "inactive");
        fake.kill_fails = true;
        let outcome = fake.stop_from(earlier, false, true);
        assert_eq!(outcome.is_ok(), accepted, "{outcome:?}");
        assert_eq!(fake.calls.contains(&"stop".to_owned()), accepted);
    }

    proptest! {
        /// Without force, the failure stays visible.
        #[test]
        fn only_force_resets_a_failure(enabled: bool, force: bool) {
            let unit = Fake::new("failed", "disabled", "inactive").unit;
            prop_assert_eq!(steps(enabled, force, &unit).contains(&Step::Reset), force);
        }
    }
}
