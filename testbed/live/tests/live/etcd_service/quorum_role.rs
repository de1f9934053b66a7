//! Whether the quorum depends on a member.

use super::{params, unit};
use etcd_cluster::block_on;
use etcd_errors::ErrorKind;
use etcd_operations::service::quorum;
use etcd_os::systemd::Unit;
use etcd_testbed::{Cluster, Options, Pki, Version, wait_for};
use serde_json::{Value, json};

/// A member that does not serve is dispensable only if the others are a quorum without it.
#[test]
fn a_member_with_a_leader_is_needed() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = Cluster::start(version, 3, Options::auth("secret"));
        let quorum_role = |member: usize, unit: &Unit, changes: &Value| {
            let params = params(&cluster, member, changes);
            block_on(async { quorum::quorum_role(&params, &unit.clone().into(), &params.session()?).await }).unwrap()
        };
        let up = unit(cluster.member(0));
        let login = json!({ "login_user": "root", "login_password": "secret" });
        assert_eq!(quorum_role(0, &up, &login), quorum::QuorumRole::Needed);
        let starting = Unit { active_state: "activating".into(), ..up.clone() };
        assert_eq!(quorum_role(0, &starting, &login), quorum::QuorumRole::Dispensable);
        let is_dispensable = || {
            let params = params(&cluster, 0, &login);
            block_on(async { Ok(quorum::is_dispensable(&params, &params.session()?).await) }).unwrap()
        };
        assert!(is_dispensable());
        cluster.member(1).kill();
        assert_eq!(quorum_role(1, &up, &login), quorum::QuorumRole::Dispensable, "the others have a leader");
        assert_eq!(
            quorum_role(0, &starting, &login),
            quorum::QuorumRole::Needed,
            "its vote is needed while another one is down"
        );
        assert!(!is_dispensable());
        cluster.member(2).kill();
        wait_for("the loss of the leader", || cluster.member(0).metric("etcd_server_has_leader") == Some(0.0));
        assert_eq!(quorum_role(0, &up, &login), quorum::QuorumRole::NoLeader);
        assert_eq!(quorum_role(1, &up, &login), quorum::QuorumRole::NoLeader, "no member has a leader");
    }
}

/// After a change of its port, the member answers on the old one until it restarts. A member that does not answer may
/// have a leader.
#[test]
fn a_member_that_does_not_answer_may_be_needed() {
    let cluster = Cluster::start(Version::Debian, 1, Options::auth("secret"));
    let runtime = tempfile::tempdir().unwrap();
    let config = cluster.member(0).config_file();
    let quorum_role = |force: bool| {
        let elsewhere = json!({
            "endpoints": ["https://127.0.0.1:9"], "config_file": config, "runtime_dir": runtime.path(), "force": force,
        });
        let params = params(&cluster, 0, &elsewhere);
        block_on(async { quorum::quorum_role(&params, &unit(cluster.member(0)).into(), &params.session()?).await })
            .unwrap()
    };
    assert_eq!(
        [false, true].map(quorum_role),
        [quorum::QuorumRole::Needed, quorum::QuorumRole::NoLeader],
        "it does not answer"
    );
    std::fs::copy(&config, runtime.path().join(config.file_name().unwrap())).unwrap();
    assert_eq!([false, true].map(quorum_role), [quorum::QuorumRole::Needed; 2], "it has a leader");
}

/// `ca.crt` was replaced on the host, and the members' certificates were not: after a restart they would reject each
/// other.
#[test]
fn no_member_restarts_with_a_new_ca_before_it_has_a_new_certificate() {
    let cluster = Cluster::start(Version::Debian, 1, Options::tls());
    let places = tempfile::tempdir().unwrap();
    let replacement = Pki::create(&places.path().join("pki"), "replacement").ca_cert();
    std::fs::copy(cluster.pki().ca_cert(), places.path().join("ca.crt")).unwrap();
    let changes = json!({ "ca_file": replacement, "ca_cert": replacement, "runtime_dir": places.path() });
    let params = params(&cluster, 0, &changes);
    let quorum_role = async { quorum::quorum_role(&params, &unit(cluster.member(0)).into(), &params.session()?).await };
    let failure = block_on(quorum_role).unwrap_err();
    assert_eq!(failure.kind, ErrorKind::Tls, "{failure}");
    assert!(failure.msg.contains("issue certificates for all members first: ./etcd.yml -t etcd_cert"), "{failure}");
}
