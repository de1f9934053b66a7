//! Data that lies beside the members' data directories.

use crate::advice::situation;
use crate::run::Run;
use crate::verdict::{Verdict, says};
use crate::{FIRST, HOSTS};
use etcd_errors::Code;
use serde_json::{Value, json};

/// These hosts have a database of a member with their own address and this port in `/data/before`.
fn with_data_beside(run: &Run, hosts: &[&str], port: u16) -> Run {
    run.edit(|host, facts| {
        let own = facts["host"]["members"]["known"].as_array().filter(|_| port == 2380).cloned();
        let members = own.map_or_else(|| json!([{ "id": "7", "name": "a", "peer_urls": [format!("https://{host}:{port}")] }]), Value::from);
        let data = json!({ "path": "/data/before/member", "applied": 900, "written_at": "2026-01-02T03:04:05Z", "members": members });
        if hosts.contains(&host) {
            facts["host"]["displaced"] = json!([data]);
        }
    })
}

fn with_unshared_keys(run: &Run) -> Run {
    run.edit(|_, facts| {
        if let Some(data) = facts.pointer_mut("/host/displaced/0") {
            data["unshared_keys"] = json!(["/later"]);
        }
    })
}

#[test]
fn renamed_data_is_named_before_a_restore_or_an_empty_cluster() {
    let run = with_data_beside(&situation("all_data_lost"), &HOSTS, 2380);
    let parts = ["/data/before/member on 192.0.2.11 has 900 entries", "mv -T /data/before/member /data/etcd/member"];

    run.recover().refused(&[Code::DataDisplaced], &parts);
    run.converge().refused(&[Code::DataDisplaced], &parts);
    says(&run.status().accepted()["report"], &parts);
    assert_eq!(run.set(json!({ "etcd_snapshot": "/b.db" })).recover().accepted()["recovery"]["restore"], "etcd");
    run.force("bootstrap").converge().accepted();
}

#[test]
fn a_cluster_that_started_empty_names_the_data_beside_it() {
    let run = with_data_beside(&situation("healthy"), &HOSTS, 2380);
    let parts = [
        "has a cluster that started empty",
        "mv -T /data/etcd/member /data/etcd/member.old.2",
        "put-back --all --from /data/etcd/member.old.2",
    ];

    run.recover().refused(&[Code::DataDisplaced], &parts);
    says(&run.status().accepted()["report"], &parts);
}

#[test]
fn the_data_of_another_instance_is_not_named() {
    with_data_beside(&situation("all_data_lost"), &HOSTS, 2382).recover().refused(&[Code::NoData], &[]);
}

#[test]
fn a_copy_on_one_host_holds_up_a_quorum_only_with_keys_of_its_own() {
    let run = with_data_beside(&situation("healthy"), &[FIRST], 2380);
    run.recover().accepted();
    with_unshared_keys(&run).recover().refused(&[Code::DataDisplaced], &["with writes of /later"]);
}

#[test]
fn a_log_that_was_moved_aside_is_put_back_beside_its_database() {
    let run = with_data_beside(&situation("healthy"), &HOSTS, 2380).edit(|_, facts| {
        let data = &mut facts["host"]["displaced"][0];
        (data["path"], data["is_log"]) = (json!("/data/etcd/member/wal.bak"), json!(true));
    });
    let parts =
        ["cp -a /data/etcd/member /data/etcd/member.old.2", "mv -T /data/etcd/member/wal.bak /data/etcd/member/wal"];
    run.recover().refused(&[Code::DataDisplaced], &parts);
}

#[test]
fn data_with_a_damaged_database_is_recognized_by_its_member() {
    let with_owner = |is_own: bool| {
        with_data_beside(&situation("healthy"), &HOSTS, 2380).edit(move |_, facts| {
            let id = if is_own { facts["data"]["member_id"].clone() } else { json!("7") };
            facts["host"]["displaced"][0]["members"] = json!([{ "id": id, "name": "", "peer_urls": [] }]);
        })
    };
    with_owner(true).recover().refused(&[Code::DataDisplaced], &["mv -T /data/before/member /data/etcd/member"]);
    with_owner(false).recover().accepted();
}

#[test]
fn renamed_data_with_keys_of_its_own_is_named_beside_a_member_that_serves() {
    let emptied = with_data_beside(&situation("healthy"), &HOSTS[1..], 2380).edit(|host, facts| {
        if host != FIRST {
            facts["serving"] = json!(false);
            (facts["data"]["state"], facts["data"]["member_id"]) = (json!("absent"), Value::Null);
        }
    });
    with_unshared_keys(&emptied).recover().refused(&[Code::DataDisplaced], &["/data/before/member on 192.0.2.12"]);
    assert!(emptied.recover().err().is_none_or(|failure| failure.code != Some(Code::DataDisplaced)));
}

#[test]
fn a_database_that_was_moved_aside_is_put_back_with_its_log_or_alone() {
    let with = |path: &'static str, database: &'static str| {
        with_data_beside(&situation("healthy"), &HOSTS, 2380).edit(move |_, facts| {
            let data = &mut facts["host"]["displaced"][0];
            (data["path"], data["is_log"], data["database"]) = (json!(path), json!(path != database), json!(database));
        })
    };
    let both = ["mv -T /d/wal.bak /data/etcd/member/wal", "mv -T /d/snap.bak /data/etcd/member/snap;"];
    with("/d/wal.bak", "/d/snap.bak/db").recover().refused(&[Code::DataDisplaced], &both);

    let alone = ["rm -rf /data/etcd/member/wal && ", "mv -T /root/etcd.db /data/etcd/member/snap/db"];
    let run = with("/root/etcd.db", "/root/etcd.db");
    run.recover().refused(&[Code::DataDisplaced], &alone);

    let continued = run.edit(|_, facts| facts["host"]["displaced"][0]["fits_log"] = json!(true));
    let failure = continued.recover().unwrap_err();
    assert!(failure.msg.contains(alone[1]) && !failure.msg.contains("rm -rf"), "{}", failure.msg);
}
