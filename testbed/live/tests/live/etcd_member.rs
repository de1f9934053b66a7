//! Shared functions of the tests with real clusters: they call the module, and compare the cluster before and after.

mod joining;
mod leaving;
mod refusals;

use ansible_protocol::{Module, read_arguments};
use etcd_cluster::block_on;
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::leader::{self, ViewWithLeader};
use etcd_cluster::view::ClusterView;
use etcd_errors::{ErrorKind, Failure};
use etcd_modules::EtcdMember;
use etcd_testbed::{Cluster, Member, Options, Version, wait_for};
use serde_json::{Map, Value, json};

const PASSWORD: &str = "secret";

fn options(cluster: &Cluster, options: &Value) -> Map<String, Value> {
    let running = cluster.members().iter().filter(|member| member.pid().is_some());
    let mut given = json!({
        "endpoints": running.map(Member::client_url).collect::<Vec<_>>(),
        "ca_cert": cluster.pki().ca_cert(), "client_cert": cluster.pki().client().cert,
        "client_key": cluster.pki().client().key, "login_user": "root", "login_password": PASSWORD,
        "timeout": 60, "dial_timeout": 3,
    });
    let given = given.as_object_mut().unwrap();
    given.extend(options.as_object().unwrap().clone());
    given.clone()
}

/// Calls the module like Ansible, through the option table.
fn call(cluster: &Cluster, wanted: &Value) -> Result<Value, Failure> {
    let mut given = options(cluster, wanted);
    given.insert("_ansible_diff".into(), true.into());
    crate::module::run::<EtcdMember>(given).map(|outcome| ansible_protocol::success_result(outcome, true).into())
}

/// The module's result; panics if it fails.
#[track_caller]
fn ok(cluster: &Cluster, wanted: &Value) -> Value {
    call(cluster, wanted).unwrap_or_else(|failure| panic!("{:?}: {failure}\n{wanted}", failure.kind))
}

/// The same in check mode, which must change nothing.
#[track_caller]
fn predicted(cluster: &Cluster, wanted: &Value) -> Value {
    let before = fixed(cluster);
    let mut checked = wanted.clone();
    checked["_ansible_check_mode"] = true.into();
    let result = ok(cluster, &checked);
    assert_eq!(fixed(cluster), before, "check mode changed something");
    result
}

/// Runs in check mode, for real, and again. The second run must do what was predicted, and the third nothing.
#[track_caller]
fn converge(cluster: &Cluster, wanted: &Value) -> Value {
    let predicted = predicted(cluster, wanted);
    let done = ok(cluster, wanted);
    for value in ["actions", "changed", "diff", "initial_cluster", "cluster_id"] {
        assert_eq!(predicted[value], done[value], "{value}");
    }
    idempotent(cluster, wanted);
    done
}

/// Runs the module, which must change nothing.
#[track_caller]
fn idempotent(cluster: &Cluster, wanted: &Value) {
    let before = fixed(cluster);
    let again = ok(cluster, wanted);
    assert_eq!((&again["changed"], &again["actions"]), (&json!(false), &json!([])));
    assert_eq!(again["diff"][0]["before"], again["diff"][0]["after"]);
    assert_eq!(fixed(cluster), before, "a run without changes changed something");
}

/// Runs the module, also in check mode. It must refuse with this kind and these parts of the message, and change
/// nothing.
#[track_caller]
fn refused(cluster: &Cluster, wanted: &Value, kind: ErrorKind, parts: &[&str]) {
    let before = fixed(cluster);
    for check_mode in [true, false] {
        let mut wanted = wanted.clone();
        wanted["_ansible_check_mode"] = check_mode.into();
        let failure = call(cluster, &wanted).unwrap_err();
        assert_eq!(failure.kind, kind, "{failure}");
        for part in parts {
            assert!(failure.msg.contains(part), "{part:?} is not in: {failure}");
        }
    }
    assert_eq!(fixed(cluster), before, "a refusal changed something");
}

fn session(cluster: &Cluster) -> Session {
    let (arguments, _) = read_arguments(&EtcdMember::SPEC, options(cluster, &json!({ "name": "none" })));
    let connection: Connection = serde_json::from_value(arguments.unwrap().options.into()).unwrap();
    Session::new(&connection).unwrap()
}

fn view(cluster: &Cluster) -> ClusterView {
    block_on(async { ClusterView::observe(&session(cluster)).await }).unwrap()
}

/// The members and the highest revision, which are the same after a run without changes.
fn fixed(cluster: &Cluster) -> (Vec<String>, Option<f64>) {
    let line = |member: etcd_cluster::view::MemberView| {
        format!("{} {:?} {}", member.label(), member.peer_urls, if member.is_learner { "learner" } else { "voter" })
    };
    let revisions = cluster.members().iter().filter(|member| member.pid().is_some());
    let revision = revisions.filter_map(|member| member.metric("etcd_debugging_mvcc_current_revision")).fold(None, {
        |highest: Option<f64>, revision| Some(highest.map_or(revision, |highest| highest.max(revision)))
    });
    assert!(revision.is_some(), "no running member reports its revision");
    (view(cluster).members.into_iter().map(line).collect(), revision)
}

fn names(cluster: &Cluster) -> Vec<String> {
    view(cluster).members.into_iter().map(|member| member.name).collect()
}

/// The options for this state of a member.
fn member_options(state: &str, member: &Member) -> Value {
    json!({ "state": state, "name": member.name(), "peer_urls": [member.peer_url()] })
}

/// Configures the member to start with the `initial_cluster` of the result.
fn prepare(member: &Member, announced: &Value) {
    member.configure("initial-cluster", announced["initial_cluster"].as_str().unwrap());
    member.configure("initial-cluster-state", "existing");
}

/// Starts a cluster with TLS and authentication.
fn start(version: Version, members: usize) -> Cluster {
    Cluster::start(version, members, Options::auth(PASSWORD))
}

/// Calls etcd directly, without the checks of the module.
fn led<T>(cluster: &Cluster, talk: impl AsyncFnOnce(ViewWithLeader) -> Result<T, Failure>) -> T {
    block_on(async { talk(leader::find(&session(cluster)).await?).await }).unwrap()
}
