//! Tests of the module with real etcd servers.

use etcd_errors::{ErrorKind, Failure};
use etcd_facts::Outcome;
use etcd_modules::EtcdMaintenance;
use etcd_testbed::{Cluster, Member, Options, Version};
use serde_json::{Value, json};
use std::os::unix::fs::MetadataExt;
use std::path::PathBuf;

const QUOTA: u64 = 2 << 20;

/// Calls the module like Ansible, with all members as endpoints.
fn call(cluster: &Cluster, options: &Value) -> Result<Outcome, Failure> {
    let mut given = json!({
        "endpoints": cluster.endpoints(), "ca_cert": cluster.pki().ca_cert(), "client_cert": cluster.pki().client().cert,
        "client_key": cluster.pki().client().key, "login_user": "root", "login_password": "Secret.1", "quota": QUOTA,
    });
    given.as_object_mut().unwrap().extend(options.as_object().unwrap().clone());
    crate::module::run::<EtcdMaintenance>(given)
}

fn recover() -> Value {
    json!({ "compact": true, "defragment": true, "disarm": ["NOSPACE"] })
}

fn small(version: Version) -> Cluster {
    let config = vec![("quota-backend-bytes", QUOTA.to_string())];
    Cluster::start(version, 3, Options { config, ..Options::auth("Secret.1") })
}

/// Writes until the quota is reached, either to one key or to new ones.
fn fill(cluster: &Cluster, new: bool) {
    let value = "x".repeat(100_000);
    let full = (0..200).any(|number| {
        let key = if new { format!("large-{number}") } else { "large".into() };
        cluster.exceeds_quota(&key, &value)
    });
    assert!(full, "the quota was not reached");
    assert!(alarms(cluster).contains("NOSPACE"));
}

fn alarms(cluster: &Cluster) -> String {
    cluster.etcdctl(&["alarm", "list"]).trim().to_owned()
}

#[test]
fn a_full_cluster_becomes_writable_again_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = small(version);
        fill(&cluster, false);
        let mut checked = recover();
        checked["_ansible_check_mode"] = true.into();
        let predicted = call(&cluster, &checked).unwrap();
        assert!(alarms(&cluster).contains("NOSPACE"), "check mode changed something");
        let done = call(&cluster, &recover()).unwrap();
        assert_eq!((predicted.changed, &predicted.values["actions"]), (done.changed, &done.values["actions"]));
        assert_eq!(done.values["actions"], json!(["compacted", "defragmented", "disarmed"]), "{version:?}");
        let members = done.values["members"].as_array().unwrap();
        // The module does not wait for late compactions of databases as small as these.
        assert!((1..=3).contains(&members.len()), "{members:?}");
        assert!(members.iter().all(|member| member["after"].as_u64() < member["before"].as_u64()), "{members:?}");
        assert_eq!(alarms(&cluster), "");
        cluster.etcdctl(&["put", "again", "yes"]);
        assert_eq!(cluster.etcdctl(&["get", "large", "--print-value-only"]).trim().len(), 100_000);
    }
}

#[test]
fn an_alarm_that_would_be_raised_again_is_not_disarmed() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = small(version);
        fill(&cluster, true);
        let restart_all = |quota: u64| {
            for member in cluster.members() {
                member.configure("quota-backend-bytes", &quota.to_string());
                member.stop();
                member.spawn();
                member.wait_up();
            }
        };
        restart_all(1 << 20);
        // The configured quota has no effect before a restart.
        let disarm = json!({ "disarm": ["NOSPACE"], "quota": 8u64 << 30 });
        for checked in [false, true] {
            let mut options = disarm.clone();
            options["_ansible_check_mode"] = checked.into();
            let failure = call(&cluster, &options).unwrap_err();
            assert_eq!(failure.kind, ErrorKind::Conflict);
            for part in ["and a quota of 1048576", "raise etcd_quota_backend_bytes and apply it"] {
                assert!(failure.msg.contains(part), "{version:?} {failure}");
            }
        }
        assert!(alarms(&cluster).contains("NOSPACE"));
        restart_all(64 << 20);
        // Below the quota, the alarm is disarmed, and the next run changes nothing.
        assert_eq!(call(&cluster, &disarm).unwrap().values["actions"], json!(["disarmed"]), "{version:?}");
        assert!(!call(&cluster, &disarm).unwrap().changed);
        cluster.etcdctl(&["put", "again", "yes"]);
    }
}

#[test]
fn no_compaction_is_at_a_revision_that_deletes_a_key_and_puts_it_again_by_version() {
    for version in Version::tested(&[Version::V3_5, Version::V3_6]) {
        let cluster = Cluster::start(version, 1, Options::auth("Secret.1"));
        let recreate =
            |value: usize| cluster.etcdctl_reading(&format!("\ndel /a --from-key\nput /a {value}\n\n\n"), &["txn"]);
        let compact = |check: bool| call(&cluster, &json!({ "compact": true, "_ansible_check_mode": check })).unwrap();
        cluster.etcdctl(&["put", "/a", "0"]);
        cluster.etcdctl(&["put", "/a", "1"]);
        // The one before the newest is no better.
        recreate(2).and_then(|_| recreate(3)).unwrap();
        for (check, expected) in [(true, json!(3)), (false, json!(3)), (true, Value::Null), (false, Value::Null)] {
            let done = compact(check);
            assert_eq!((&done.values["revision"], done.changed), (&expected, !expected.is_null()), "{version:?}");
            assert!(done.warnings[0].contains("revision 5 deletes a key and puts it again"), "{:?}", done.warnings);
        }
        cluster.member(0).restart();
        assert_eq!(cluster.etcdctl(&["get", "/a", "--print-value-only"]).trim(), "3");

        // As the warning says.
        cluster.etcdctl(&["put", "/0", "other"]);
        let done = compact(false);
        assert_eq!((&done.values["revision"], done.warnings.len()), (&json!(6), 0));
        assert!(!compact(true).changed);
        cluster.member(0).restart();
        assert_eq!(cluster.etcdctl(&["get", "/a", "--print-value-only"]).trim(), "3");
    }
}

#[test]
fn no_member_is_defragmented_while_another_one_is_down() {
    let cluster = small(Version::Debian);
    cluster.etcdctl(&["put", "a", "b"]);
    let files = || cluster.members().iter().filter(|member| member.pid().is_some()).map(database).collect::<Vec<_>>();
    cluster.member(cluster.follower()).kill();
    let before = files();
    let options = json!({ "defragment": true, "unused_above": 0, "timeout": 15 });
    let failure = call(&cluster, &options).unwrap_err();
    assert_eq!(failure.kind, ErrorKind::QuorumRisk, "{failure}");
    assert!(failure.msg.contains("cannot defragment") && failure.msg.contains("bring all members back"), "{failure}");
    assert_eq!(files(), before);
}

#[test]
fn a_member_is_defragmented_only_with_room_for_the_copy_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_5, Version::V3_7]) {
        let cluster = small(version);
        fill(&cluster, false);
        let members: Value = serde_json::from_str(&cluster.etcdctl(&["member", "list", "--write-out=json"])).unwrap();
        let member = &members["members"][0];
        let file = || database(cluster.members().iter().find(|known| member["name"] == known.name()).unwrap());
        let with = |free: u64| {
            let id = format!("{:x}", member["ID"].as_u64().unwrap());
            json!({ "compact": true, "defragment": true, "space": { id: { "data": free, "wal": null } } })
        };
        let (before, listed) = (file(), cluster.etcdctl(&["member", "list"]));
        let failure = call(&cluster, &with(10_000_000)).unwrap_err();
        assert!(failure.msg.contains("its disk has 10000000 bytes free"), "{version:?} {failure}");
        assert_eq!(file(), before);
        // Enough for what the compaction has left. The other members are not in the option.
        let done = call(&cluster, &with(129_000_000)).unwrap();
        assert_eq!(done.values["members"].as_array().unwrap().len(), 1);
        assert_ne!(file(), before);
        call(&cluster, &recover()).unwrap();
        // The members are the same, also after a start has applied the WAL again.
        cluster.member(cluster.follower()).restart();
        assert_eq!(cluster.etcdctl(&["member", "list"]), listed, "{version:?}");
    }
}

#[test]
fn a_timer_leaves_the_only_voter_alone() {
    for (size, defragments) in [(1, false), (2, true)] {
        let cluster = Cluster::start(Version::Debian, size, Options::auth("Secret.1"));
        let member = cluster.member(0);
        let config = local_config(&cluster, member);
        cluster.etcdctl(&["put", "large", &"x".repeat(100_000)]);
        cluster.etcdctl(&["del", "large"]);
        let before = database(member);
        let options = json!({
            "compact": true, "defragment": true, "unused_above": 0, "unused_bytes": 0, "only_local": true, "config_file": config,
        });
        call(&cluster, &options).unwrap();
        assert_eq!(database(member) != before, defragments, "{size} members");
    }
}

#[test]
fn only_a_timer_waits_for_a_backup() {
    let cluster = Cluster::start(Version::Debian, 2, Options::auth("Secret.1"));
    let member = cluster.member(cluster.follower());
    let config = local_config(&cluster, member);
    let defragment = |only_local: bool, timeout: u64| {
        let options = json!({
            "defragment": true, "unused_above": 0, "only_local": only_local, "config_file": config, "timeout": timeout,
        });
        call(&cluster, &options)
    };
    cluster.etcdctl(&["put", "large", &"x".repeat(100_000)]);
    cluster.etcdctl(&["del", "large"]);
    cluster.etcdctl(&["compact", "--physical", "3"]);
    let (claim, claimant, before) = ("/quorum.etcd/backup/claim", r#"{"member":"etcd-9"}"#, database(member));

    cluster.etcdctl(&["put", claim, claimant]);
    for (only_local, timeout) in [(false, 3600), (true, 16)] {
        let failure = defragment(only_local, timeout).unwrap_err();
        assert!(failure.msg.contains("etcd-9 takes a backup"), "{failure}");
    }
    assert_eq!(database(member), before);

    let lease = cluster.etcdctl(&["lease", "grant", "10"]);
    cluster.etcdctl(&["put", claim, claimant, "--lease", lease.split_whitespace().nth(1).unwrap()]);
    defragment(true, 3600).unwrap();
    assert_eq!(cluster.etcdctl(&["get", claim]), "");
    assert_ne!(database(member), before);
}

/// A configuration file that makes the member that of this host.
fn local_config(cluster: &Cluster, member: &Member) -> PathBuf {
    let config = cluster.directory().join("local.conf");
    std::fs::write(&config, format!("name: {}\ndata-dir: {}\n", member.name(), member.data_dir().display())).unwrap();
    config
}

/// The inode of the database file, which a defragmentation replaces.
fn database(member: &Member) -> u64 {
    std::fs::metadata(member.data_dir().join("member/snap/db")).unwrap().ino()
}
