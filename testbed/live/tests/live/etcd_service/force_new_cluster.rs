//! The state `force_new_cluster`, after a cluster has lost its quorum.

use super::run;
use etcd_database::member;
use etcd_local::datadir;
use etcd_testbed::{Cluster, Member, Options, Version, wait_for};
use serde_json::json;

/// The member becomes the only one of its cluster, with all keys and the same IDs, also after later starts without the
/// flag.
#[test]
fn a_surviving_member_becomes_the_only_one_by_version() {
    for version in Version::tested(&[Version::V3_5, Version::V3_6]) {
        let cluster = Cluster::start(version, 3, Options::auth("Secret.1"));
        cluster.etcdctl(&["put", "kept", "value"]);
        let survivor = cluster.member(0);
        let runtime = tempfile::tempdir().unwrap();
        let forced = json!({
            "state": "force_new_cluster", "binary": version.executable("etcd"), "config_file": survivor.config_file(), "runtime_dir": runtime.path().join("etcd"),
            "login_user": "root", "login_password": "Secret.1",
        });
        // Refused while it runs.
        let failure = run(&cluster, 0, &forced, false).unwrap_err();
        assert!(failure.msg.contains("stop it first"), "{failure}");
        let before = etcd_local::datadir::observe(&survivor.data_dir(), None);
        let marked = || datadir::is_marked_force_new_cluster(&survivor.data_dir());
        assert!(!marked());
        // Stopped regularly, while the others still run.
        survivor.stop();
        cluster.members().iter().for_each(Member::kill);
        assert!(run(&cluster, 0, &forced, true).unwrap().changed);
        assert!(!marked());
        // After a failure, the data stays marked, because it must not be started with the other members.
        let with = |option: &str, value: &str| {
            let mut options = forced.clone();
            options[option] = value.into();
            run(&cluster, 0, &options, false)
        };
        let failure = with("binary", "false").unwrap_err();
        assert!(failure.msg.contains("do not start it together with the other members"), "{failure}");
        assert!(marked());
        // The temporary process accepts its own certificate, so a lost password does not prevent a recovery.
        assert!(with("login_password", "Wrong.1").unwrap().changed);
        assert!(marked());
        assert!(run(&cluster, 0, &forced, false).unwrap().changed);
        // The mark stays until the unit serves, in case the run is interrupted here.
        assert!(marked());
        // The flag is in no file.
        assert!(!runtime.path().join("etcd.alone").exists());
        assert!(!std::fs::read_to_string(survivor.config_file()).unwrap().contains("force-new-cluster"));
        survivor.start();
        assert_eq!(etcd_local::datadir::observe(&survivor.data_dir(), None), before);
        let only = |arguments: &[&str]| {
            let endpoint = survivor.client_url();
            let arguments: Vec<&str> = arguments.iter().copied().chain(["--endpoints", &endpoint]).collect();
            cluster.etcdctl(&arguments)
        };
        assert_eq!(only(&["member", "list"]).trim().lines().count(), 1, "{version:?}");
        assert_eq!(only(&["get", "kept", "--print-value-only"]).trim(), "value");
        // The mark is removed once the unit serves.
        let serves =
            json!({ "endpoints": [survivor.client_url()], "login_user": "root", "login_password": "Secret.1" });
        assert_eq!(run(&cluster, 0, &serves, true).unwrap().values["actions"], json!(["unmark"]));
        assert!(marked());
        let outcome = run(&cluster, 0, &serves, false).unwrap();
        assert_eq!((outcome.changed, &outcome.values["actions"]), (true, &json!(["unmark"])));
        assert!(!marked() && !run(&cluster, 0, &serves, false).unwrap().changed);
        // It can be repeated, as after an interrupted run.
        survivor.stop();
        assert!(run(&cluster, 0, &forced, false).unwrap().changed);
    }
}

/// All acknowledged and all later writes are kept. If etcd would lose some, the module refuses, and names another way.
#[test]
fn a_surviving_member_that_was_killed_loses_no_writes_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = Cluster::start(version, 3, Options::tls());
        let survivor = cluster.member(cluster.follower());
        let index = cluster.members().iter().position(|member| member.name() == survivor.name()).unwrap();
        for number in 0..20 {
            cluster.etcdctl(&["put", &format!("/kept/{number}"), "value"]);
        }
        let db = survivor.data_dir().join("member/snap/db");
        let end = || member::log_end(&survivor.data_dir(), None).unwrap();
        let killed_after = |number: usize| {
            if survivor.pid().is_none() {
                cluster.members().iter().for_each(Member::spawn);
                cluster.wait_healthy();
            }
            cluster.etcdctl(&["put", "last", &number.to_string()]);
            wait_for("the database to be written", || member::applied(&db) >= Some(end().index));
            cluster.members().iter().for_each(Member::kill);
            end()
        };
        // Sometimes the commit is already in the log, so this may need several attempts.
        let before = (0..20).map(killed_after).find(|end| end.commit < end.applied).unwrap();
        let runtime = tempfile::tempdir().unwrap();
        let forced = json!({
            "state": "force_new_cluster", "binary": version.executable("etcd"), "config_file": survivor.config_file(),
            "runtime_dir": runtime.path().join("etcd"), "host": "10.0.0.1",
        });
        // In check mode, a member that is yet to be stopped cannot be checked.
        let stopping = json!({ "predicted": [{ "actions": ["stop"] }] });
        let mut predicted = forced.clone();
        predicted.as_object_mut().unwrap().extend(stopping.as_object().unwrap().clone());
        assert!(run(&cluster, index, &predicted, true).unwrap().changed, "{version:?}");
        if version == Version::V3_4 {
            for check_mode in [true, false] {
                let failure = run(&cluster, index, &forced, check_mode).unwrap_err();
                let way = format!("-e etcd_snapshot=10.0.0.1:{} -e etcd_force=unhashed", db.display());
                assert!(failure.msg.contains("etcd 3.4.23 would drop") && failure.msg.contains(&way), "{failure}");
            }
            assert_eq!(end(), before);
            continue;
        }
        assert!(run(&cluster, index, &forced, false).unwrap().changed, "{version:?}");
        survivor.start();
        let endpoint = survivor.client_url();
        for number in 0..20 {
            cluster.etcdctl(&["put", &format!("/new/{number}"), "value", "--endpoints", &endpoint]);
        }
        for keys in ["/kept/", "/new/"] {
            let found = cluster.etcdctl(&["get", keys, "--prefix", "--keys-only", "--endpoints", &endpoint]);
            assert_eq!(found.lines().filter(|line| !line.is_empty()).count(), 20, "{version:?} {found}");
        }
    }
}
