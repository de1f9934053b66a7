//! Tests with real clusters of the parts that need no systemd: the guard, the transfer of leadership, and waiting.

mod force_new_cluster;
mod password_reset;
mod quorum_role;
mod restarting;
mod upgrading;
mod waiting;

use ansible_protocol::{Module, read_arguments};
use etcd_cluster::block_on;
use etcd_errors::{ErrorKind, Failure};
use etcd_facts::{Context, Outcome};
use etcd_host::supervisor::{Exit, LogTail, SupervisedState, Supervisor, Systemd};
use etcd_modules::EtcdService;
use etcd_operations::service::guard;
use etcd_operations::service::{ServiceParams, converge};
use etcd_os::systemd::Unit;
use etcd_testbed::{Cluster, Member};
use serde_json::{Value, json};

/// The options that the role would pass for a member: its own endpoint first.
fn params(cluster: &Cluster, member: usize, changes: &Value) -> ServiceParams {
    let mut endpoints = cluster.endpoints();
    endpoints.rotate_left(member);
    let mut options = json!({
        "name": "quorum-etcd-testbed", "endpoints": endpoints, "data_dir": cluster.member(member).data_dir(),
        "config_file": "/nonexistent", "ca_file": "/nonexistent", "runtime_dir": "/nonexistent",
        "ca_cert": cluster.pki().ca_cert(), "client_cert": cluster.pki().client().cert,
        "client_key": cluster.pki().client().key, "timeout": 30, "dial_timeout": 5,
    });
    options.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    let (arguments, _) = read_arguments(&EtcdService::SPEC, options.as_object().unwrap().clone());
    serde_json::from_value(arguments.unwrap().options.into()).unwrap()
}

/// Runs the guard for this member.
fn guarded(cluster: &Cluster, member: usize, changes: &Value) -> Result<(), Failure> {
    let params = params(cluster, member, changes);
    block_on(async { guard::check(&params, &params.session()?).await.map(drop) })
}

/// Runs the guard, and transfers the member's leadership.
fn hand_over_from(cluster: &Cluster, member: usize, changes: &Value) -> Result<(), Failure> {
    let params = params(cluster, member, changes);
    block_on(async {
        let session = params.session()?;
        let mut clearance = guard::check(&params, &session).await?;
        clearance.hand_over(&session).await?;
        assert_eq!(clearance.warnings, Vec::<String>::new());
        Ok(())
    })
}

/// A unit in the state of the member's process.
fn unit(member: &Member) -> Unit {
    let pid = member.pid();
    Unit {
        name: "quorum-etcd-testbed.service".into(),
        load_state: "loaded".into(),
        active_state: if pid.is_some() { "active" } else { "failed" }.into(),
        unit_file_state: "enabled".into(),
        main_pid: pid.unwrap_or(0),
        ..Unit::default()
    }
}

/// A member that only the test starts and stops.
struct Watched<F>(F);

#[async_trait::async_trait(?Send)]
impl<F: Fn() -> Unit> Supervisor for Watched<F> {
    fn name(&self) -> &str {
        "quorum-etcd-testbed"
    }

    fn unit(&self) -> &str {
        self.name()
    }

    fn state(&self) -> Result<SupervisedState, Failure> {
        Ok(self.0().into())
    }

    async fn start(&self, state: &SupervisedState) -> Result<(), Failure> {
        assert!(!state.is_down(), "the module starts the member");
        Ok(())
    }

    async fn stop(&self, _: Exit) -> Result<(), Failure> {
        panic!("the module stops the member")
    }

    fn full_log(&self, _limit: u64) -> [String; 2] {
        Default::default()
    }

    fn log(&self, state: &SupervisedState) -> LogTail {
        Systemd::new(self.name()).log(state)
    }
}

/// Runs the module with this unit instead of one of systemd.
fn run(cluster: &Cluster, member: usize, changes: &Value, check_mode: bool) -> Result<Outcome, Failure> {
    let context = Context { check_mode, ..Context::default() };
    converge(&params(cluster, member, changes), &Watched(|| unit(cluster.member(member))), &context)
        .map(Outcome::untyped)
}

#[track_caller]
fn refused(result: Result<impl std::fmt::Debug, Failure>, parts: &[&str]) {
    let failure = result.unwrap_err();
    assert_eq!(failure.kind, ErrorKind::QuorumRisk, "{failure}");
    for part in parts {
        assert!(failure.msg.contains(part), "{part:?} is not in: {failure}");
    }
}

const FORCE: &str = "-e etcd_force=restart";
