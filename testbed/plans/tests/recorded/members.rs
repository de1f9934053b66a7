//! Existing members keep their data, names, addresses and versions.

use crate::run::Run;
use crate::verdict::{Verdict, says};
use crate::{FIRST, HOSTS, SECOND, THIRD};
use etcd_errors::Code;
use etcd_plans::{has_step, hosts_of};
use serde_json::json;

#[test]
fn a_healthy_cluster_is_left_as_it_is() {
    assert_eq!(Run::on("healthy").converge().accepted()["steps"], json!([]));
}

#[test]
fn a_member_that_is_down_is_started() {
    let plan = Run::on("member_down").converge().accepted();
    assert_eq!(HOSTS.map(|host| has_step(&plan, "start", host)), [false, false, true]);
}

#[test]
fn a_wrong_root_password_leads_to_the_login_that_refuses_it() {
    let run = Run::on("wrong_password");
    let plan = run.converge().accepted();
    let login = run.recording.result(hosts_of(&plan, "authenticate")[0].as_str().unwrap(), "auth");
    says(&login["msg"], &["root cannot log in with etcd_root_password", "set etcd_root_password_previous"]);
    assert!(!format!("{plan} {login}").contains("Not.The.One"));
}

#[test]
fn another_version_than_the_installed_one() {
    let packages = Run::on("healthy");
    let archives = packages.set(json!({ "etcd_install_method": "archive", "etcd_archive": "/etcd.tar.gz" }));
    for run in [packages, archives] {
        run.set(json!({ "etcd_version": "3.7" })).converge().refused(
            &[Code::VersionMismatch],
            &["and etcd_version asks for 3.7: upgrade its cluster with ./etcd-upgrade.yml"],
        );
        run.set(json!({ "etcd_version": "3.5" })).converge().accepted();
    }
}

#[test]
fn etcd_clean_false_refuses_an_existing_cluster() {
    Run::on("healthy").set(json!({ "etcd_clean": "false" })).converge().refused(
        &[Code::CleanForbidden],
        &["etcd_clean is false", "cluster etcd exists on 192.0.2.11", "leave etcd_clean unset"],
    );
}

#[test]
fn etcd_clean_replaces_only_whole_unprotected_clusters() {
    let run = Run::on("healthy").set(json!({ "etcd_clean": "true" }));
    run.set(json!({ "etcd_safeguard": "true" }))
        .converge()
        .refused(&[Code::CleanForbidden], &["etcd_clean is true and so is etcd_safeguard", "-e etcd_safeguard=false"]);
    run.tags(&["etcd_launch"]).converge().refused(&[Code::PartialClean], &["the run's tags skip some of the steps"]);
    run.limit(&[FIRST])
        .converge()
        .refused(&[Code::PartialClean], &["192.0.2.12 and 192.0.2.13 is unreachable or left out by -l"]);
    assert!(has_step(&run.converge().accepted(), "clean", FIRST));
}

#[test]
fn a_data_directory_with_other_files() {
    Run::on("unreadable_data").converge().refused(
        &[Code::UnreadableData],
        &["the data directory /data/etcd of 192.0.2.12 holds no readable etcd data", "mv /data/etcd /data/etcd.old"],
    );
}

#[test]
fn data_that_contradicts_the_record_of_the_host() {
    Run::on("other_data").converge().refused(
        &[Code::RecordMismatch],
        &[
            "/data/etcd of 192.0.2.13 holds the data of member",
            "mount its own disk there",
            "rm /etc/etcd/member.json on 192.0.2.13",
        ],
    );
}

#[test]
fn data_of_another_cluster_on_a_host_without_a_record() {
    Run::on("other_data_without_record").converge().refused(
        &[Code::ForeignData],
        &["/data/etcd of 192.0.2.13", "another cluster", "mv /data/etcd /data/etcd.old"],
    );
}

#[test]
fn a_host_that_was_removed_from_its_cluster() {
    let run = Run::on("removed");
    let id = run.recording.results[THIRD]["host"]["etcd"]["data"]["member_id"].as_str().unwrap();
    let cause = format!("/data/etcd of 192.0.2.13 belongs to member {id}, which was removed");
    run.converge().refused_unchanged(&[Code::RemovedMember], &[&cause, "to join the host again, and keep this data under another name: ./etcd.yml -l 192.0.2.13 -e etcd_init=existing", "to clean up the host: ./etcd-rm.yml -l 192.0.2.13"]);
    let limited = run.limit(&[THIRD]);
    let plan = limited.set(json!({ "etcd_init": "existing" })).converge().accepted();
    assert_eq!(plan["hosts"][THIRD]["joins"]["stale"], true);
    assert!(has_step(&limited.remove().accepted(), "delete_data", THIRD));
}

#[test]
fn shifted_numbers_after_a_host_has_left_the_inventory() {
    let mut run = Run::on("healthy").set_on(SECOND, json!({ "etcd_seq": 1 })).set_on(THIRD, json!({ "etcd_seq": 2 }));
    run.hosts.shift_remove(FIRST);
    run.converge().refused_unchanged(
        &[Code::NameTaken],
        &[
            "192.0.2.12 is etcd-2 and would be etcd-1 by the inventory, which is the name of the member at https://192.0.2.11:2380",
            "192.0.2.13 is etcd-3 and would be etcd-2",
            "its position in a list",
        ],
    );
}

#[test]
fn swapped_numbers_are_not_written() {
    let run = Run::on("healthy").set_on(FIRST, json!({ "etcd_seq": 2 })).set_on(SECOND, json!({ "etcd_seq": 1 }));
    run.tags(&["etcd_conf"])
        .converge()
        .refused(&[Code::NameTaken], &["192.0.2.11 is etcd-1 and would be etcd-2 by the inventory"]);
}

#[test]
fn another_address_or_port_of_a_member() {
    Run::on("other_address").converge().refused(
        &[Code::AddressChanged],
        &[
            "192.0.2.13 is etcd-3",
            "at https://192.0.2.13:2380, and the inventory puts it at https://192.0.2.33:2380",
            "etcdctl member update",
        ],
    );
    Run::on("healthy")
        .set(json!({ "etcd_peer_port": "2390" }))
        .tags(&["etcd_conf"])
        .converge()
        .refused(&[Code::AddressChanged], &["and the inventory puts it at https://192.0.2.11:2390"]);
}

#[test]
fn a_member_with_an_interrupted_force_new_cluster_stays_down() {
    Run::on("force_new_cluster_interrupted").converge().refused(
        &[Code::ForceNewClusterInterrupted],
        &["force-new-cluster was interrupted or failed on 192.0.2.13 of cluster etcd", "./etcd-recover.yml"],
    );
}
