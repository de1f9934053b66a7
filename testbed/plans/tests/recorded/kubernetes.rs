//! Plans for a real kubeadm, whose facts its scenarios have recorded.

use crate::run::{Run, merged};
use crate::verdict::{Verdict, says};
use crate::{FIRST, HOSTS, SECOND, THIRD};
use etcd_errors::{Code, Failure};
use etcd_facts::{Object, Outcome};
use serde_json::{Value, json};
use test_case::test_case;

pub(crate) fn on(situation: &str) -> Run {
    let mut run = Run::on(&format!("kubeadm/{situation}"));
    run.hosts.retain(|host, _| run.recording.results.contains_key(host));
    run.set(json!({ "etcd_seq": null, "etcd_kubernetes_workers": null })).with(json!({ "role": "etcd_restore" }))
}

fn with_worker(run: &Run) -> Run {
    run.with(json!({ "groups": { "etcd": HOSTS, "nodes": [FIRST, "worker"] } }))
        .set(json!({ "etcd_kubernetes_workers": "nodes" }))
}

fn control_plane(run: &Run, host: &str) -> Value {
    json!({ "etcd": run.recording.result(host, "control_plane")["control_plane"] })
}

fn inspected(run: &Run) -> Value {
    let control_planes: Object = HOSTS.iter().map(|host| ((*host).to_owned(), control_plane(run, host))).collect();
    json!({ "control_planes": control_planes, "verified": run.recording.result(FIRST, "verify_good") })
}

fn restore(run: &Run) -> Result<Outcome, Failure> {
    run.force("in_use").restore_with("good", inspected(run))
}

/// Each step with the last character of each of its hosts.
pub(crate) fn steps(plan: &Value) -> String {
    let all = plan["steps"].as_array().unwrap().iter().map(|step| {
        let hosts = step["hosts"].as_array().unwrap().iter().filter_map(|host| host.as_str()?.chars().last());
        format!("{}:{}", step["name"].as_str().unwrap(), String::from_iter(hosts))
    });
    Vec::from_iter(all).join(" ")
}

#[test]
fn the_control_plane_stops_first_and_starts_after_the_check() {
    let plan = restore(&with_worker(&on("healthy"))).accepted();
    assert_eq!(
        steps(&plan),
        "predict:123 record:123 stop_control_plane:123 stop:123 restore:123 allow_start:123 start:123 verify:123 \
         start_control_plane:123 await_api_servers:123 restart_kubelets:123r await_api_servers:123 finish:123 remove_copy:123 report:123"
    );
    assert_eq!(plan["warnings"], Value::Null);
    assert_eq!(plan["hosts"][FIRST]["owner"], Value::Null);
    assert!(!json!([plan["directories"], plan["hosts"][FIRST]["files"]["stop"]]).to_string().contains("systemd"));
}

#[test]
fn a_restore_needs_a_confirmation_and_names_the_workers_that_it_leaves() {
    let run = on("healthy");
    run.restore_with("good", inspected(&run))
        .refused(&[Code::RestoreInUse], &["by Kubernetes", "-e etcd_force=in_use"]);
    says(&restore(&run).accepted()["warnings"], &["systemctl restart kubelet on all other nodes"]);
    assert_eq!(restore(&run.set(json!({ "etcd_kubernetes_workers": [] }))).accepted()["warnings"], Value::Null);
    restore(&run.set(json!({ "etcd_kubernetes_workers": "wrokers" }))).refused(&[Code::InvalidVariable], &["wrokers"]);
}

#[test_case("healthy")]
#[test_case("apart"; "three clusters at localhost")]
#[test_case("all_lost")]
fn all_members_get_one_snapshot_and_the_peers_of_the_inventory(situation: &str) {
    let plan = restore(&on(situation)).accepted();
    let members = "etcd-1=https://192.0.2.11:2380,etcd-2=https://192.0.2.12:2380,etcd-3=https://192.0.2.13:2380";
    assert_eq!(plan["restore"]["initial_cluster"], members);
    assert!(steps(&plan).contains("restore:123") && plan["restore"]["bump"].as_u64() >= Some(1_000_000_000));
    restore(&on(situation).limit(&[FIRST])).refused(&[Code::RestoreHostNotReady], &["is left out of the run"]);
}

#[test]
fn a_copy_of_a_manifest_and_other_keys_are_named_before_a_restore() {
    let run = on("mistakes");
    let parts = ["scheduler.bak on 192.0.2.11", "secretbox:key1, which has another secret on 192.0.2.13"];
    restore(&run).refused(&[Code::ManifestUnusable, Code::EncryptionKeyMissing], &parts);
    let tidied = run.edit(|_, facts| facts["host"]["pod"]["obstacles"] = json!([])).force("in_use,encryption");
    let plan = tidied.restore_with("good", inspected(&run)).accepted();
    says(&plan["warnings"], &[parts[1], "the key for service accounts on 192.0.2.13 is not that of the backup"]);
}

#[test]
fn a_snapshot_without_fingerprints_still_shows_the_ca_and_the_names_of_keys() {
    let run = on("down").force("in_use");
    let mut options = inspected(&run);
    options["control_planes"][FIRST] = control_plane(&on("healthy"), FIRST);
    let parts =
        ["the CA of Kubernetes on 192.0.2.11 is not", "cannot compare the key for service accounts and the secret"];
    says(&run.restore_with("good", options.clone()).accepted()["warnings"], &parts);
    options["control_planes"][SECOND]["etcd"]["keys"]["encryption"] = json!({});
    run.restore_with("good", options).refused(&[Code::EncryptionKeyMissing], &["is missing on 192.0.2.12"]);
}

#[test_case("etcd_data", "/var/lib/restored")]
#[test_case("etcd_name", "other")]
#[test_case("etcd_peer_port", "2480")]
fn the_inventory_has_to_describe_the_pods(variable: &str, value: &str) {
    let run = on("healthy").set_on(SECOND, json!({ variable: value }));
    for result in [restore(&run), run.recover()] {
        result.refused(&[Code::ManifestDiffers], &[SECOND, variable, value]);
    }
}

#[test]
fn manifests_that_were_moved_away_have_to_return() {
    let run = on("healthy").edit(|_, facts| {
        let gone = json!({ "pod": null, "supervised": null, "installer": null, "processes": { "known": [] } });
        facts["host"] = merged(facts["host"].take(), &gone);
    });
    let message = restore(&run).refused(&[Code::ManifestUnusable; 3], &["manifests back"]);
    assert!(!message.contains("etcd_install"), "{message}");
}

#[test_case("3.5", "3.6"; "an inventory from before an upgrade")]
#[test_case("3.6.99", "3.6.99")]
fn an_archive_has_the_series_of_the_pod(version: &str, release: &str) {
    let plan =
        restore(&on("healthy").set(json!({ "etcd_archive": "/etcd.tar.gz", "etcd_version": version }))).accepted();
    assert!(steps(&plan).starts_with("unpack_programs:123 predict"));
    assert_eq!(plan["steps"][0]["release"], release);
}

fn external() -> Run {
    let consumers = json!([{ "name": "kubernetes", "hosts": ["api"], "preset": "kube_apiserver" }]);
    Run::on("healthy").set(json!({ "etcd_consumers": consumers }))
}

#[test_case("starting", true)]
#[test_case("restored", false)]
fn the_status_names_a_restore_that_keeps_external_api_servers_stopped(phase: &str, is_named: bool) {
    let notes = external().restore_with("good", json!({})).accepted()["restore"]["notes"].take();
    let run = external().edit(|host, facts| {
        facts["restore"] =
            merged(notes[host].clone(), &json!({ "phase": phase, "cluster_id": facts["data"]["cluster_id"] }));
    });
    assert_eq!(run.status().accepted()["status"].to_string().contains("may be stopped: finish it with"), is_named);
}

#[test]
fn the_api_servers_of_an_external_etcd_stop_too() {
    let run = external();
    let found = json!({ "control_planes": { "api": control_plane(&on("healthy"), FIRST) } });
    let plan = run.restore_with("good", found).accepted();
    says(
        &steps(&plan).into(),
        &["stop_control_plane:i stop:123", "verify:123 start_control_plane:i await_api_servers:i"],
    );
    assert_eq!(plan["hosts"][FIRST]["owner"], "etcd");
    let down = json!({ "control_planes": { "api": { "unreachable": true } } });
    run.restore_with("good", down.clone()).refused(&[Code::RestoreHostNotReady], &["-e etcd_force=unreachable"]);
    run.force("in_use")
        .restore_with("good", down.clone())
        .refused(&[Code::RestoreHostNotReady], &["in_use", "unreachable"]);
    says(&run.force("unreachable").restore_with("good", down).accepted()["warnings"], &["reboot that host"]);
}

#[test_case("healthy", "")]
#[test_case("data_lost", "pause:123 stop_control_plane:2 stop:2 leave:1 join_supervised:2 plan_again:")]
#[test_case("first_lost", "pause:123 stop_control_plane:1 stop:1 rename_data:1 plan_again:")]
#[test_case("reinstalled", "pause:123 leave:1 plan_again:")]
fn a_repair_stops_only_the_node_that_needs_it(situation: &str, expected: &str) {
    assert_eq!(steps(&on(situation).recover().accepted()), expected);
}

#[test]
fn no_member_joins_the_empty_cluster_of_the_first_node() {
    let run = on("majority_lost");
    for from in ["", FIRST] {
        run.set(json!({ "etcd_recover_from": from }))
            .recover()
            .refused(&[Code::NoQuorum], &["etcd_recover_from=192.0.2.13"]);
    }
    assert!(
        steps(&run.set(json!({ "etcd_recover_from": THIRD })).recover().accepted()).contains("stop:1 rename_data:1")
    );
    let message = on("all_lost").recover().refused(&[Code::NoQuorum], &["an empty cluster", "etcd_snapshot=FILE"]);
    assert!(!message.contains("etcd_recover_from"), "{message}");
}

#[test_case(&[SECOND], "pause:123 start_control_plane:2 await_api_servers:2 plan_again:")]
#[test_case(&HOSTS, "pause:123 restart_kubelets:123r start_control_plane:123 await_api_servers:123 plan_again:")]
fn a_control_plane_that_a_run_has_stopped_starts_again(stopped: &[&str], expected: &str) {
    let run = with_worker(&on("healthy"))
        .edit(|host, facts| facts["host"]["pod"]["control_plane_stopped"] = stopped.contains(&host).into());
    assert_eq!(steps(&run.recover().accepted()), expected);
    assert!(run.status().accepted()["status"].to_string().contains("has stopped the control plane on 192.0.2.12"));
}

#[test_case("healthy", 9, "expires in 9 days: run kubeadm certs renew all")]
#[test_case("healthy", -1, "has expired: run kubeadm certs renew all")]
#[test_case("down", 300, "systemctl start kubelet")]
#[test_case("data_lost", 300, "cannot start it without its data")]
#[test_case("apart", 300, "each run a cluster of their own")]
#[test_case("all_lost", 300, "has created an empty cluster")]
fn the_status_advises_what_works_for_static_pods(situation: &str, days: i64, advice: &str) {
    let run = on(situation).edit(|_, facts| facts["certificate"]["remaining_days"] = days.into());
    let status = run.status().accepted()["status"].to_string();
    assert!(status.contains(advice) && !status.contains("./etcd.yml") && !status.contains("takeover"), "{status}");
}

#[test]
fn clusters_with_the_same_ids_are_not_taken_for_one() {
    on("apart").recover().refused(&[Code::SplitCluster], &["etcd-restore.yml -e etcd_snapshot=FILE"]);
}

#[test]
fn other_changes_are_left_to_kubeadm() {
    let failure = on("healthy").maintain("etcd_start").unwrap_err();
    assert!(failure.msg.contains("use kubeadm"), "{failure}");
    restore(&on("reinstalled")).refused(&[Code::RestoreHostNotReady], &["kubeadm join --control-plane"]);
}

#[test]
fn after_an_upgrade_any_node_creates_an_empty_cluster() {
    let empty = on("all_lost").recording.result(FIRST, "recover")["etcd"].take();
    let run = on("majority_lost").edit(|host, facts| {
        facts["host"]["pod"]["initial_peer_urls"] = json!([format!("https://{host}:2380")]);
        if host == SECOND {
            (facts["data"], facts["serving"]) = (empty["data"].clone(), true.into());
            facts["host"]["pod"]["bootstrapped"] = true.into();
        }
    });
    run.recover().refused(&[Code::NoQuorum], &["and that on 192.0.2.12", "etcd_recover_from=192.0.2.13"]);
    assert!(steps(&run.set(json!({ "etcd_recover_from": THIRD })).recover().accepted()).contains("rename_data:12"));
}

#[test]
fn a_single_node_has_lost_its_data_only_if_a_record_shows_it() {
    let mut run = on("all_lost");
    run.hosts.retain(|host, _| host == FIRST);
    assert_eq!(steps(&run.recover().accepted()), "");
    let run = run.edit(|_, facts| facts["host"]["pod"]["contradicted_by"] = "/status.json".into());
    run.recover().refused(&[Code::NoQuorum], &["etcd_snapshot=FILE", "delete /status.json"]);
}

#[test]
fn a_rollback_starts_no_cluster_of_a_single_node() {
    assert_eq!(restore(&on("first_lost")).accepted()["restore"]["notes"][FIRST]["former"], "absent");
    let notes = restore(&on("apart")).accepted()["restore"]["notes"].take();
    let run = on("healthy").force("in_use").edit(|host, facts| facts["restore"] = notes[host].clone());
    run.restore_with("good", json!({ "rollback": true }))
        .refused(&[Code::RollbackImpossible], &["a cluster of their own"]);
}

#[test]
fn api_servers_that_cannot_write_are_not_awaited() {
    let run = on("healthy").force("in_use");
    let mut options = inspected(&run);
    options["verified"]["snapshot"]["alarms"] = json!(["NOSPACE"]);
    let plan = run.restore_with("good", options).accepted();
    assert!(steps(&plan).contains("start_control_plane:123 restart_kubelets:123 finish"));
    says(&plan["warnings"], &["etcd-recover.yml"]);
}

#[test]
fn a_node_that_the_cluster_has_left_behind_gets_the_steps_of_kubeadm() {
    let run = on("healthy").edit(|_, facts| {
        if let Some(members) = facts.pointer_mut("/cluster/members").and_then(Value::as_array_mut) {
            members.retain(|member| member["name"] != "etcd-3");
        }
    });
    let failure = run.without_ssh(THIRD).recover().unwrap_err();
    says(
        &failure.msg.into(),
        &["serves without it", "mv /var/lib/etcd /var/lib/etcd.old", "kubectl delete node etcd-3"],
    );
}

/// The same members without all that is kubeadm's, as a further kind of supervisor reports them.
fn of_another_kind(situation: &str) -> Run {
    on(situation).edit(|_, facts| {
        let member = json!({ "kind": "runit service", "file": "/etc/sv/etcd/run", "tool": "Chef", "stop_command": "sv down etcd" });
        let member = merged(facts["host"]["supervised"].take(), &member);
        facts["host"] = merged(facts["host"].take(), &json!({ "pod": null, "installer": null, "supervised": member }));
    })
}

#[test]
fn a_further_kind_of_supervisor_is_restored_and_repaired_as_it_is() {
    let plan = of_another_kind("healthy").force("in_use").restore_with("good", json!({})).accepted();
    assert!(steps(&plan).contains("record:123 stop:123 restore:123 allow_start:123 start:123"), "{plan}");
    assert!(!json!([plan["directories"], plan["hosts"][FIRST]["files"]["stop"]]).to_string().contains("systemd"));

    let repair = of_another_kind("data_lost").recover().accepted();
    assert_eq!(steps(&repair), "pause:123 stop:2 leave:1 join_supervised:2 plan_again:");
}

#[test]
fn a_further_kind_of_supervisor_gets_advice_in_its_own_words() {
    of_another_kind("healthy").maintain("etcd_start").refused(&[Code::NotTakenOver], &["runit services", "use Chef"]);

    let expiring = of_another_kind("healthy").edit(|_, facts| facts["certificate"]["remaining_days"] = 9.into());
    says(&expiring.status().accepted()["report"], &["expires in 9 days: renew it with Chef"]);

    let status = of_another_kind("down").status().accepted()["status"].to_string();
    assert!(
        status.contains("etcd-recover.yml") && !status.contains("kubelet") && !status.contains("./etcd.yml"),
        "{status}"
    );
}
