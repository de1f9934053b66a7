//! What the status finds in clusters that serve, and its advice for one that does not.

use super::{Shell, single};
use etcd_testbed::{Cluster, Member, Options, Tmpfs, Version, wait_for};
use serde_json::Value;
use std::fs;
use test_case::test_case;

/// The exit code and the result.
fn status(shell: &Shell, flags: &str) -> (i32, Value) {
    let ran = shell.run(&format!("quorum-etcd status -o json {flags}"));
    (ran.code, serde_json::from_str(&ran.out).unwrap())
}

/// The level and the message of the worst finding with this code.
#[track_caller]
fn finding<'a>(status: &'a Value, code: &str) -> (&'a str, &'a str) {
    let found = status["findings"].as_array().unwrap().iter().find(|finding| finding["code"] == code);
    let found = found.unwrap_or_else(|| panic!("no finding {code} in {status:#}"));
    (found["urgency"].as_str().unwrap(), found["message"].as_str().unwrap())
}

pub(super) fn is_checked(status: &Value, code: &str) -> bool {
    status["not_checked"].as_array().unwrap().iter().all(|check| check["code"] != code)
}

/// Changes the value `sound-value` in the database of a member, as a faulty disk would.
pub(super) fn alter_value(member: &Member) {
    // A follower answers this only once it has applied the write.
    Shell::new().ok(&format!("etcdctl get x --endpoints {}", member.client_url()));
    member.stop();
    let path = member.data_dir().join("member/snap/db");
    let mut bytes = fs::read(&path).unwrap();
    let places = Vec::from_iter((0..bytes.len()).filter(|at| bytes[*at..].starts_with(b"sound-value")));
    assert!(!places.is_empty());
    for at in places {
        bytes[at] = b'w';
    }
    fs::write(path, bytes).unwrap();
    member.start();
}

#[test_case(0; "by hashes")]
#[test_case(6; "by snapshots")]
fn a_member_whose_value_differs_is_named(megabytes: usize) {
    let cluster = Cluster::start(Version::Debian, 3, Options::default());
    let shell = Shell::at(&cluster);
    shell.ok(&format!("for n in $(seq {megabytes}); do head -c 1000000 /dev/zero | etcdctl put /$n; done"));
    shell.ok("etcdctl put /a sound-value");
    let (code, sound) = status(&shell, "");
    assert!(code == 0 && is_checked(&sound, "data"), "{sound:#}");

    alter_value(cluster.member(1));
    cluster.wait_healthy();
    let (code, found) = status(&shell, "");
    let (level, message) = finding(&found, "data");
    assert!((code, level) == (2, "critical") && message.starts_with("the data of etcd-2 ("), "{message}");

    let (_, of_one) = status(&shell, &format!("--endpoints {}", cluster.endpoints()[0]));
    assert!(!is_checked(&of_one, "data"), "{of_one:#}");
}

#[test_case(false; "with their own IDs")]
#[test_case(true; "with the same IDs and URLs")]
fn members_that_each_form_their_own_cluster_are_critical(are_twins: bool) {
    let clusters =
        [(); 2].map(|()| Cluster::start(Version::Debian, 1, Options { only: Some(0), ..Options::default() }));
    let first = clusters[0].member(0);
    for member in clusters.iter().map(|cluster| cluster.member(0)) {
        if are_twins {
            member.configure("initial-advertise-peer-urls", &first.peer_url());
            member.configure("initial-cluster", &first.initial_cluster());
            member.configure("advertise-client-urls", &first.client_url());
        }
        member.start();
    }

    let (shell, one, other) = (Shell::new(), first.client_url(), clusters[1].member(0).client_url());
    let (code, found) = status(&shell, &format!("--endpoints {one},{other}"));
    let (_, message) = finding(&found, "split");
    assert!(code == 2 && message.contains("2 separate clusters") && message.contains(&other), "{message}");
    shell.ok(&format!("quorum-etcd status --endpoints {one},{}", one.replace("127.0.0.1", "localhost")));
}

#[test]
fn a_server_certificate_that_expires_tomorrow_is_a_warning() {
    let cluster = Cluster::start(Version::Debian, 1, Options::tls());
    let (shell, server, client) = (Shell::at(&cluster), cluster.pki().server(), cluster.pki().client());
    let ca = cluster.pki().ca_cert();
    let flags = format!("--cacert {ca:?} --cert {:?} --key {:?}", client.cert, client.key);
    assert_eq!(status(&shell, &flags).0, 0);

    shell.ok(&format!(
        "openssl x509 -x509toreq -copy_extensions copyall -in {cert:?} -signkey {:?} -out short.csr; \
         openssl x509 -req -copy_extensions copyall -in short.csr -days 1 -CA {ca:?} -CAkey {:?} -out short.crt; cp short.crt {cert:?}",
        server.key,
        ca.with_extension("key"),
        cert = server.cert
    ));
    cluster.member(0).restart();
    let (code, found) = status(&shell, &flags);
    assert!(
        code == 1 && finding(&found, "certificates").1.starts_with("the certificate of etcd-1 at https://"),
        "{found:#}"
    );
}

#[test]
fn a_full_disk_is_critical_on_the_host_of_the_member() {
    let cluster = Cluster::start(Version::Debian, 1, Options { only: Some(0), ..Options::default() });
    let (shell, data) = (Shell::at(&cluster), cluster.member(0).data_dir());
    fs::create_dir(&data).unwrap();
    let _disk = Tmpfs::mount(&data, "160m");
    cluster.member(0).start();

    wait_for("the second WAL file", || status(&shell, "").0 == 2);
    let (_, found) = status(&shell, "");
    assert!(finding(&found, "disks").1.contains(data.to_str().unwrap()), "{found:#}");
}

#[test]
fn backups_that_have_stopped_are_found_from_any_machine() {
    let (_cluster, shell) = single();
    let (_, without) = status(&shell, "");
    assert!(!is_checked(&without, "backups"), "{without:#}");

    let record = serde_json::json!({ "cluster_id": without["cluster_id"], "taken_at": "2020-02-02T02:02:02Z" });
    shell.ok(&format!("etcdctl put /quorum.etcd/backup/last '{record}'"));
    let (code, found) = status(&shell, "");
    let (_, message) = finding(&found, "backups");
    assert!(code == 1 && message.contains("days old") && !message.contains("ansible"), "{message}");
}

#[test_case(2, None; "one of two")]
#[test_case(3, Some("secret"); "one of three, with authentication")]
fn the_advice_for_the_last_member_needs_no_quorum(members: usize, root_password: Option<&'static str>) {
    let cluster = Cluster::start(Version::Debian, members, Options { root_password, ..Options::default() });
    let mut shell = Shell::at(&cluster);
    shell.variables.extend(root_password.map(|password| ("ETCDCTL_USER", format!("root:{password}"))));
    shell.ok("etcdctl put /kept 1");
    cluster.members()[1..].iter().for_each(Member::kill);

    let survivor = cluster.member(0);
    wait_for("the loss of the leader", || survivor.metric("etcd_server_has_leader") == Some(0.0));
    let lost = shell.run("quorum-etcd status");
    assert!(lost.code == 2 && lost.out.contains("force-new-cluster: true"), "{lost:?}");
    assert!(!lost.out.contains("ansible") && !lost.out.contains("member remove"), "{lost:?}");

    survivor.stop();
    survivor.configure("force-new-cluster", "true");
    survivor.start();
    let flag = format!("--endpoints {}", survivor.client_url());
    assert_eq!((status(&shell, &flag).0, shell.ok(&format!("quorum-etcd get /kept {flag}"))), (0, "1".into()));
}

#[test]
fn a_member_that_was_started_without_its_log_is_critical() {
    let (cluster, shell) = single();
    shell.ok("for number in $(seq 30); do etcdctl put key $number; done");
    cluster.member(0).stop();
    fs::remove_dir_all(cluster.member(0).data_dir().join("member/wal")).unwrap();
    cluster.member(0).spawn();
    wait_for("a read", || cluster.try_etcdctl(&["get", "key"]).is_ok());

    let out = shell.run("quorum-etcd status").out;
    assert!(
        out.contains("CRITICAL") && out.contains("quorum-etcd salvage DATA_DIR") && !out.contains("force-new"),
        "{out}"
    );
}
