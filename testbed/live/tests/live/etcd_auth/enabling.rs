//! Enabling authentication while the cluster has no leader.

use etcd_access::auth::apply::enable;
use etcd_cluster::connection::{Connection, ConnectionPolicy, Session};
use etcd_errors::{ErrorKind, Failure};
use etcd_testbed::{Cluster, Options, Version};

fn session(cluster: &Cluster, endpoint: usize, timeout: u64) -> Session {
    let connection = Connection {
        endpoints: vec![cluster.endpoints()[endpoint].clone()],
        ca_cert: None,
        client_cert: None,
        client_key: None,
        login_user: None,
        login_password: None,
        timeout,
        dial_timeout: 3,
        fallback_files: None,
        policy: ConnectionPolicy::default(),
    };
    Session::new(&connection).unwrap()
}

/// A cluster with the user root, in which two of three members are killed.
fn without_quorum() -> (Cluster, usize) {
    let cluster = Cluster::start(Version::Debian, 3, Options::default());
    for arguments in
        [&["user", "add", "root:secret"] as &[&str], &["role", "add", "root"], &["user", "grant-role", "root", "root"]]
    {
        cluster.etcdctl(arguments);
    }
    let survivor = cluster.follower();
    (0..3).filter(|index| *index != survivor).for_each(|index| cluster.member(index).kill());
    (cluster, survivor)
}

fn try_to_enable(cluster: &Cluster, endpoint: usize, timeout: u64) -> Result<(), Failure> {
    let session = session(cluster, endpoint, timeout);
    etcd_cluster::block_on(async { enable(&session.connect_any().await?, session.deadline()).await })
}

#[test]
fn enabling_without_quorum_fails() {
    let (cluster, survivor) = without_quorum();
    let failure = try_to_enable(&cluster, survivor, 12).unwrap_err();
    assert!(matches!(failure.kind, ErrorKind::Timeout | ErrorKind::NoLeader), "{failure}");
    assert!(failure.msg.starts_with("cannot enable authentication on http://"), "{failure}");
}

#[test]
fn enabling_is_retried_until_there_is_a_leader() {
    let (cluster, survivor) = without_quorum();
    std::thread::scope(|scope| {
        let enabling = scope.spawn(|| try_to_enable(&cluster, survivor, 60));
        // A pending proposal shows that the first attempt was made without a leader.
        etcd_testbed::wait_for("a failed attempt", || {
            cluster.member(survivor).metric("etcd_server_proposals_pending").is_some_and(|count| count >= 1.0)
        });
        (0..3).filter(|index| *index != survivor).for_each(|index| cluster.member(index).spawn());
        enabling.join().unwrap().unwrap();
    });
    assert!(cluster.etcdctl_as(None, &["get", "key"]).is_err());
}

#[test]
fn enabling_without_root_fails_without_a_retry() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    let failure = try_to_enable(&cluster, 0, 60).unwrap_err();
    assert!(failure.msg.contains("root user does not exist"), "{failure}");
}
