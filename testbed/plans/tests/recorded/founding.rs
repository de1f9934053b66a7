//! Hosts without data create a cluster together or join the running one. They never create a second one.

use crate::run::Run;
use crate::verdict::{Verdict, says};
use crate::{FIRST, HOSTS, SECOND, THIRD};
use etcd_errors::Code;
use serde_json::json;

#[test]
fn new_hosts_create_a_cluster() {
    let plan = Run::on("fresh").converge().accepted();
    for host in HOSTS {
        assert_eq!(plan["hosts"][host]["initial_cluster_state"], "new");
        assert_eq!(plan["hosts"][host]["founds"], true);
        assert!(plan["hosts"][host]["joins"].is_null() && etcd_plans::has_step(&plan, "start", host));
    }
    assert!(plan["steps"].as_array().unwrap().iter().all(|step| step["name"] != "join"));
}

#[test]
fn a_cluster_is_created_only_with_all_its_hosts() {
    let run = Run::on("fresh");
    run.limit(&[FIRST]).converge().refused_unchanged(
        &[Code::PartialBootstrap],
        &[
            "cluster etcd cannot be created on 192.0.2.11 without 192.0.2.12, 192.0.2.13",
            "left out by -l",
            "run ./etcd.yml for all its hosts",
        ],
    );
    run.without_ssh(THIRD).converge().refused(
        &[Code::PartialBootstrap],
        &["cluster etcd cannot be created on 192.0.2.11, 192.0.2.12 without 192.0.2.13, which are unreachable"],
    );
}

#[test]
fn joining_while_no_cluster_runs() {
    Run::on("fresh").set(json!({ "etcd_init": "existing" })).converge().refused(
        &[Code::NoClusterToJoin],
        &["no running cluster etcd can be reached", "leave etcd_init at new to create a cluster"],
    );
}

#[test]
fn another_process_on_the_port_of_a_member() {
    Run::on("port_in_use")
        .converge()
        .refused_unchanged(&[Code::PortInUse], &["something already answers on https://192.0.2.11:2379 (192.0.2.11)"]);
}

#[test]
fn a_new_host_beside_a_running_cluster() {
    let run = Run::on("new_host");
    run.converge().refused(
        &[Code::SecondCluster],
        &[
            "192.0.2.13 has no data, etcd_init is new, and its peers already run cluster etcd",
            "./etcd.yml -l 192.0.2.13 -e etcd_init=existing",
            "./etcd-rm.yml",
        ],
    );
    let limited = run.limit(&[THIRD]);
    limited.converge().refused(
        &[Code::PartialBootstrap],
        &[
            "something already answers on https://192.0.2.11:2379",
            "to join 192.0.2.13 to a running cluster: -e etcd_init=existing",
        ],
    );
    let plan = limited.set(json!({ "etcd_init": "existing" })).converge().accepted();
    assert_eq!(etcd_plans::hosts_of(&plan, "join"), json!([THIRD]));
}

#[test]
fn a_member_without_data() {
    let run = Run::on("data_lost");
    let parts = [
        "192.0.2.13 is member etcd-3",
        "its data directory /data/etcd is empty: its data is lost",
        "replace it: ./etcd-recover.yml",
    ];
    run.converge().refused_unchanged(&[Code::DataLost], &parts);
    run.limit(&[THIRD]).set(json!({ "etcd_init": "existing" })).converge().refused(&[Code::DataLost], &parts);
    assert_eq!(run.recover().accepted()["recovery"]["join"], json!([THIRD]));
}

#[test]
fn a_member_without_data_in_a_cluster_that_is_down() {
    // Skipping another step does not skip these checks.
    let run = Run::on("stopped_and_data_lost").with(json!({ "skip_tags": ["etcd_member"] }));
    run.converge().refused(
        &[Code::PartialData],
        &[
            "192.0.2.13 has no data, while 192.0.2.11,192.0.2.12 holds that of cluster",
            "start the members with data first: ./etcd.yml -l 192.0.2.11,192.0.2.12",
        ],
    );
    run.limit(&[FIRST, SECOND]).converge().accepted();
}

#[test]
fn no_start_is_advised_that_cannot_give_a_quorum() {
    let stopped = Run::on("stopped_and_data_lost");
    let lost = stopped.recording.results[THIRD]["host"]["etcd"]["data"].clone();
    let too_few = stopped.edit(|host, facts| {
        if host == SECOND {
            facts["data"] = lost.clone();
        }
    });
    let running = stopped.edit(|host, facts| {
        if host != THIRD {
            facts["unit"]["active_state"] = json!("active");
        }
    });

    for run in [too_few, running] {
        let refusal = run.converge().refused(&[Code::PartialData], &["./etcd-recover.yml"]);
        assert!(!refusal.contains("start the members"), "{refusal}");
    }
}

#[test]
fn former_members_create_a_new_cluster_only_by_force() {
    let run = Run::on("all_data_lost");
    run.converge().refused(
        &[Code::FormerMember],
        &[
            "192.0.2.11 (member",
            "192.0.2.13 (member",
            "by its /etc/etcd/member.json",
            "./etcd-recover.yml",
            "./etcd-restore.yml -e etcd_snapshot=latest",
            "-e etcd_force=bootstrap",
        ],
    );
    let files = run.tags(&["etcd_conf"]).converge().accepted();
    says(&files["warnings"], &["which is missing"]);
    assert!(files["hosts"][FIRST]["keeps"][0].as_str().is_some_and(|path| !path.starts_with("/etc/")), "{files}");
    let forced = run.force("bootstrap").converge().accepted();
    assert_eq!(forced["hosts"][FIRST]["initial_cluster_state"], "new");
    assert_ne!(forced["hosts"][FIRST]["token"], files["hosts"][FIRST]["token"]);
}

#[test]
fn the_configuration_alone_shows_that_a_host_was_a_member() {
    Run::on("all_data_and_records_lost")
        .converge()
        .refused(&[Code::FormerMember], &["its configuration is that of a cluster that exists"]);
}

#[test]
fn an_inventory_from_before_a_takeover_gets_the_name_and_directory_of_the_member() {
    let run =
        Run::on("all_data_lost").set(json!({ "etcd_data": "/srv/etcd" })).set_on(FIRST, json!({ "etcd_name": "db1" }));
    run.converge().refused(&[Code::FormerMember], &["set etcd_name: etcd-1 and etcd_data: /data/etcd"]);
}

#[test]
fn serial_needs_a_running_cluster() {
    let run = Run::on("stopped");
    run.converge_before(&[SECOND, THIRD]).refused(
        &[Code::SerialBatches],
        &[
            "cluster etcd does not run, and with serial the play ends on 192.0.2.11 before it begins on",
            "remove serial from the play, or start the cluster first",
        ],
    );
    run.converge().accepted();
    Run::on("healthy").converge_before(&[SECOND, THIRD]).accepted();
}
