//! `state=remove`, through the module's public interface: inventories and facts in, plans or refusals out.

/// Any request in any cluster.
mod properties;
/// A cluster, and its facts.
mod scene;

use crate::run;
use ansible_protocol::{Module, read_arguments};
use etcd_errors::{Code, ErrorKind};
use etcd_plans::{has_step, hosts_of};
use scene::{MEMBER, Member, Scene, host, leaving};
use serde_json::{Value, json};

fn pairs(list: &[(&str, &str)]) -> Vec<(String, String)> {
    list.iter().map(|(id, delegate)| ((*id).to_owned(), (*delegate).to_owned())).collect()
}

#[test]
fn a_member_is_removed_through_a_remaining_one() {
    let removal = Scene::new(3, &[0]).removal();
    assert_eq!(leaving(&removal), pairs(&[("1", "10.0.0.2")]));
    let going = json!({ "reachable": true, "gone": true, "ends": false, "forced": true,
                        "member_id": "1", "cluster_id": "c1", "monitors": ["10.0.9.1"] });
    assert_eq!(removal["hosts"], json!({ "10.0.0.1": going }));
    assert!(["clean", "delete_data"].iter().all(|step| has_step(&removal, step, "10.0.0.1")));
    assert_eq!(removal["snapshots"], json!([]));
}

#[test]
fn unreachable_members_can_be_removed() {
    let down = |member: &mut Member| (member.serves, member.reachable) = (false, false);
    let removal = Scene::new(3, &[2]).with(2, down).removal();
    assert_eq!(leaving(&removal), pairs(&[("3", "10.0.0.1")]));
    assert_eq!(removal["hosts"]["10.0.0.3"]["reachable"], false);
}

/// The first one leaves while the second one is still in the member list, and down.
#[test]
fn two_members_that_are_down_leave_in_one_run() {
    let down = |member: &mut Member| (member.serves, member.reachable) = (false, false);
    let removal = Scene::new(5, &[2, 3, 4]).with(3, down).with(4, down).removal();
    let forced: Vec<&Value> = removal["leaving"].as_array().unwrap().iter().map(|entry| &entry["forced"]).collect();
    assert_eq!(forced, [true, false, false], "{removal}");
}

#[test]
fn members_leave_in_an_order_that_keeps_the_quorum() {
    let removal = Scene::new(5, &[0, 3]).with(3, |member| member.serves = false).removal();
    assert_eq!(leaving(&removal), pairs(&[("4", "10.0.0.2"), ("1", "10.0.0.2")]));
}

/// Its clients then find the others, while it is still there.
#[test]
fn the_last_one_that_leaves_restarts_first() {
    let restarts =
        |scene: &Scene| -> Vec<String> { serde_json::from_value(hosts_of(&scene.removal(), "restart")).unwrap() };
    // The leader is the last one.
    assert_eq!(restarts(&Scene::new(5, &[0, 1, 2])), ["10.0.0.1"]);
    // The other one has no quorum alone.
    assert_eq!(restarts(&Scene::new(2, &[0])), [""; 0]);
    assert_eq!(restarts(&Scene::new(3, &[2]).with(2, |member| member.serves = false)), [""; 0]);
    assert_eq!(restarts(&Scene::new(3, &[0, 1, 2])), [""; 0]);
}

/// All clients know it, so none has to look for others.
#[test]
fn nothing_restarts_if_an_initial_member_stays() {
    let scene = Scene::new(3, &[0]).set("etcd_config_extra", json!({ "initial-cluster-token": "t" }));
    let founder = etcd_local::datadir::founding_member_id(&["https://10.0.0.2:2380".to_owned()], "t");
    let arguments = scene.arguments().unwrap().to_string();
    let arguments = arguments.replace("\"id\":\"2\"", &format!("\"id\":\"{founder:x}\""));
    let removal: Value = run(serde_json::from_str(&arguments).unwrap()).unwrap().values.into();
    assert!(!has_step(&removal, "restart", "10.0.0.1"), "{removal:#}");
}

/// The plan has checked them all. In check mode, the second one would still find the first one.
#[test]
fn check_mode_removes_only_the_first_member() {
    assert_eq!(leaving(&Scene::new(5, &[0, 3]).predicted()).len(), 1);
}

#[test]
fn one_host_removes_all_scrape_targets() {
    let removal = Scene::new(5, &[3, 4]).removal();
    let targets = ["etcd-4", "etcd-5"]
        .map(|name| json!({ "state": "absent", "path": format!("/infra/targets/etcd/{name}.yml") }));
    assert_eq!(removal["targets"], json!(targets));
    let monitors = |host: &str| removal["hosts"][host]["monitors"].as_array().unwrap().len();
    assert_eq!((monitors("10.0.0.4"), monitors("10.0.0.5")), (1, 0));
}

#[test]
fn what_stays_on_hosts_is_reported() {
    let scene = Scene::new(3, &[2]);
    assert_eq!(scene.plan().unwrap().warnings, [""; 0]);
    let kept = scene.set("etcd_rm_data", json!(false)).plan().unwrap().warnings;
    assert!(kept[0].contains("10.0.0.3 keeps the data of member 3 in /data/etcd"), "{kept:?}");
    let down = |member: &mut Member| (member.serves, member.reachable) = (false, false);
    let away = Scene::new(3, &[2]).with(2, down);
    let mut arguments = away.arguments().unwrap();
    arguments["observed"]["10.0.0.3"] = json!({ "failed": true, "unreachable": true, "msg": "timed out" });
    let warnings = run(arguments).unwrap().warnings;
    for part in
        ["10.0.0.3 cannot be reached over SSH (timed out)", "/data/etcd stay on it", "./etcd-rm.yml -l 10.0.0.3"]
    {
        assert!(warnings[0].contains(part), "{part}: {warnings:?}");
    }
}

#[test]
fn former_members_are_only_cleaned_up() {
    let left = |member: &mut Member| (member.listed, member.serves) = (false, false);
    let removal = Scene::new(3, &[2]).with(2, left).removal();
    assert_eq!(leaving(&removal), pairs(&[]));
    assert_eq!(removal["hosts"]["10.0.0.3"]["gone"], true);
}

#[test]
fn the_last_member_is_removed_only_with_the_cluster() {
    let absent = |member: &mut Member| *member = Member { listed: false, started: false, serves: false, ..MEMBER };
    Scene::new(2, &[0]).with(1, absent).refused(&[Code::LastMember], &["it is the only voter", "./etcd-rm.yml"]);
}

#[test]
fn data_of_a_member_is_not_deleted_before_it_has_left() {
    let mut scene = Scene::new(3, &[0]);
    scene.steps = (false, true);
    scene.refused(&[Code::StillMember], &["10.0.0.1 is still a member of cluster etcd"]);
    scene.steps = (false, false);
    assert_eq!(scene.removal()["hosts"]["10.0.0.1"]["gone"], false);
    scene.steps = (false, true);
    assert_eq!(scene.set("etcd_rm_data", json!(false)).removal()["hosts"]["10.0.0.1"]["gone"], false);
}

#[test]
fn the_safeguard_stops_everything() {
    Scene::new(3, &[0])
        .set("etcd_safeguard", json!("yes"))
        .refused(&[Code::RemoveSafeguard], &["etcd_safeguard is true on 10.0.0.1", "-e etcd_safeguard=false"]);
    assert!(Scene::new(3, &[0]).set("etcd_safeguard", json!("no")).plan().is_ok());
}

#[test]
fn a_cluster_is_removed_after_a_last_snapshot() {
    let scene = Scene::new(3, &[0, 1, 2]);
    let removal = scene.removal();
    assert_eq!(leaving(&removal), pairs(&[]));
    assert_eq!(removal["hosts"].as_object().unwrap().len(), 3);
    assert_eq!(removal["snapshots"], json!([{ "cluster": "etcd", "host": "10.0.0.1" }]));
    assert_eq!(scene.set("etcd_rm_snapshot", json!(false)).removal()["snapshots"], json!([]));
}

#[test]
fn a_cluster_in_use_is_not_removed() {
    let mut scene = Scene::new(3, &[0, 1, 2]);
    scene.usage =
        json!({ "leases": { "count": 2 }, "clients": ["Patroni cluster pg-main in /service"], "complete": true });
    scene.refused(
        &[Code::RemoveInUse],
        &["in use by Patroni cluster pg-main in /service, 2 live leases", "-e etcd_force=in_use"],
    );
    assert!(scene.set("etcd_force", json!("in_use")).plan().is_ok());
}

#[test]
fn the_watches_of_recorders_are_no_clients() {
    let mut scene = Scene::new(3, &[0, 1, 2]);
    scene.usage = json!({ "leases": { "count": 0 }, "watchers": 3, "clients": [], "complete": true });
    let mut arguments = scene.arguments().unwrap();
    for facts in arguments["observed"].as_object_mut().unwrap().values_mut() {
        facts["backups"]["recorder"] = crate::status::recording::recorder(&json!({ "is_recording": false }));
    }
    assert!(crate::run(arguments.clone()).is_ok());
    arguments["observed"]["10.0.0.2"]["backups"]["recorder"]["is_watching"] = false.into();
    assert!(crate::run(arguments).unwrap_err().msg.contains("is in use by 1 watcher:"));
}

#[test]
fn a_running_cluster_with_unknown_clients_is_not_removed() {
    let mut scene = Scene::new(3, &[0, 1, 2]);
    scene.usage = json!({ "leases": { "count": 0 }, "clients": [], "complete": false });
    assert!(scene.plan().is_ok());
    scene.usage = json!({ "leases": { "count": 0 }, "watchers": 1, "writes": 3, "clients": [], "complete": false });
    scene.refused(
        &[Code::RemoveInUse],
        &["is in use by 1 watcher, 3 recent writes: stop its clients first", "-e etcd_force=in_use"],
    );
    // As with a wrong password: the members serve, and reject queries. Skipping the snapshot does not skip this check.
    let mute = |member: &mut Member| member.mute = true;
    let scene = Scene::new(2, &[0, 1]).with(0, mute).with(1, mute).set("etcd_rm_snapshot", json!(false));
    scene.refused(
        &[Code::RemoveInUse],
        &["etcd runs on 10.0.0.1, but the clients of cluster etcd are unknown (x)", "-e etcd_force=in_use"],
    );
    assert!(scene.set("etcd_force", json!("in_use")).plan().is_ok());
}

#[test]
fn etcd_rm_data_takes_any_boolean() {
    for (word, deletes) in [(json!("false"), false), (json!("no"), false), (json!(false), false), (json!("True"), true)]
    {
        let removal = Scene::new(3, &[0]).set("etcd_rm_data", word).removal();
        assert_eq!(["delete_data", "clean"].map(|step| has_step(&removal, step, "10.0.0.1")), [deletes, true]);
    }
}

#[test]
fn a_member_with_another_address_does_not_count_as_removed() {
    let scene = Scene::new(3, &[2]).set("etcd_peer_port", json!(2480)).with(2, |member| member.serves = false);
    // Its data still shows which member it is.
    assert_eq!(leaving(&scene.removal()), pairs(&[("3", "10.0.0.1")]));
    let lost = scene.with(2, |member| member.reachable = false);
    lost.refused(
        &[Code::AddressChanged],
        &["member etcd-3 (3) of cluster etcd has the address https://10.0.0.3:2380", "etcd_rm_members\": [\"3\"]"],
    );
}

#[test]
fn data_and_address_must_belong_to_the_same_member() {
    let swapped = |scene: &Scene, index: usize, holds: usize| {
        let mut seen = scene.observed(index);
        seen["data"]["member_id"] = json!(format!("{:x}", holds + 1));
        seen
    };
    // The addresses of two hosts were swapped; a former member has a copy of another one's data.
    for (scene, play, holds) in
        [(Scene::new(3, &[1]), 1, 0), (Scene::new(3, &[1]).with(1, |member| member.listed = false), 1, 2)]
    {
        let mut arguments = scene.arguments().unwrap();
        arguments["observed"][host(play)] = swapped(&scene, play, holds);
        let failure = run(arguments).unwrap_err();
        let wanted = format!("on it holds the data of etcd-{0} ({0})", holds + 1);
        etcd_plans::assert_refused(&failure, &[Code::ForeignData], &[&wanted]);
    }
}

#[test]
fn there_is_no_snapshot_without_its_step() {
    let mut scene = Scene::new(3, &[0, 1, 2]);
    assert_eq!(scene.removal()["snapshots"].as_array().map(Vec::len), Some(1));
    scene.steps.1 = false;
    assert_eq!(scene.removal()["snapshots"], json!([]));
}

#[test]
fn an_empty_list_of_members_does_not_mean_all() {
    let mut scene = Scene::new(3, &[0, 1, 2]);
    scene.named = vec![String::new()];
    scene.refused(&[Code::NoSuchMember], &[]);
    let mut arguments = scene.arguments().unwrap();
    arguments["members"] = json!([]);
    let failure = run(arguments.clone()).unwrap_err();
    etcd_plans::assert_refused(&failure, &[Code::InvalidMembers], &["etcd_rm_members is an empty list"]);
    arguments["members"] = json!({ "etcd": true });
    let failure = run(arguments).unwrap_err();
    etcd_plans::assert_refused(
        &failure,
        &[Code::InvalidMembers],
        &["etcd_rm_members is {\"etcd\":true}: use a list of names"],
    );
}

#[test]
fn a_remaining_member_is_stopped_by_force_only_if_requested() {
    let mut scene = Scene::new(3, &[0]);
    scene.steps = (false, false);
    assert_eq!(scene.removal()["hosts"]["10.0.0.1"]["forced"], false);
    assert_eq!(scene.set("etcd_force", json!("restart")).removal()["hosts"]["10.0.0.1"]["forced"], true);
}

#[test]
fn members_are_a_list_or_a_string() {
    let mut scene =
        Scene::new(5, &[0, 1, 2]).with(3, |member| member.known = false).with(4, |member| member.known = false);
    scene.named = vec!["x".into()];
    for members in [json!(["10.0.0.4", "5"]), json!("10.0.0.4, 5")] {
        let mut arguments = scene.arguments().unwrap();
        arguments["members"] = members.clone();
        let removal = run(arguments).unwrap().values.into();
        assert_eq!(leaving(&removal).len(), 2, "{members}");
    }
}

#[test]
fn mistyped_members_are_refused() {
    let mut scene = Scene::new(4, &[0, 1, 2]).with(3, |member| member.known = false);
    scene.named = vec!["10.0.0.44".into()];
    scene.refused(&[Code::NoSuchMember], &["10.0.0.44 is not a member", "cluster etcd has etcd-1 (1), "]);
    // After an interrupted run, the others still leave.
    scene.named.push("10.0.0.4".into());
    let outcome = scene.plan().unwrap();
    assert!(outcome.warnings[0].contains("10.0.0.44 is not a member"), "{:?}", outcome.warnings);
    assert_eq!(leaving(&outcome.values.into()), pairs(&[("4", "10.0.0.1")]));
}

#[test]
fn a_cluster_is_not_removed_without_a_last_snapshot() {
    let down = |member: &mut Member| member.serves = false;
    let empty = |member: &mut Member| (member.serves, member.started) = (false, false);
    let scene = Scene::new(3, &[0, 1, 2]).with(0, down).with(1, empty).with(2, empty);
    scene.refused(&[Code::NoLastSnapshot], &["-e etcd_rm_snapshot=false"]);
    assert!(scene.set("etcd_rm_snapshot", json!(false)).plan().is_ok());
    // Without data there is nothing to save.
    assert!(Scene::new(2, &[0, 1]).with(0, empty).with(1, empty).plan().is_ok());
}

#[test]
fn a_cluster_with_unreachable_or_unknown_members_is_not_removed() {
    let scene = Scene::new(3, &[0, 1, 2]).with(2, |member| member.reachable = false);
    scene.refused(&[Code::MembersLeftBehind], &["10.0.0.3 cannot be reached over SSH", "-e etcd_force=unreachable"]);
    assert!(scene.set("etcd_force", json!("unreachable")).plan().is_ok());
    let dead = |member: &mut Member| (member.serves, member.reachable) = (false, false);
    assert_eq!(Scene::new(3, &[0, 1, 2]).with(2, dead).removal()["hosts"]["10.0.0.3"]["reachable"], false);
    let stranger = Scene::new(4, &[0, 1, 2]).with(3, |member| member.known = false);
    stranger.refused(
        &[Code::MembersLeftBehind],
        &["members that are not in the inventory, etcd-4 (4)", "etcd_rm_members\": [\"4\"]"],
    );
}

#[test]
fn members_missing_in_the_inventory_are_removed_by_name() {
    let mut scene = Scene::new(4, &[0, 1, 2]).with(3, |member| member.known = false);
    for name in ["10.0.0.4", "etcd-4", "4", "https://10.0.0.4:2380"] {
        scene.named = vec![name.into()];
        let removal = scene.removal();
        assert_eq!(leaving(&removal), pairs(&[("4", "10.0.0.1")]));
        // The hosts of the run are not changed.
        assert!(removal["hosts"].as_object().unwrap().values().all(|host| host["gone"] == false), "{removal}");
        assert_eq!(removal["targets"], json!([{ "state": "absent", "path": "/infra/targets/etcd/etcd-4.yml" }]));
    }
    scene.named = vec!["10.0.0.3".into()];
    scene.refused(
        &[Code::InvalidMembers],
        &["10.0.0.3 is host 10.0.0.3 of the inventory: remove it with ./etcd-rm.yml -l 10.0.0.3"],
    );
}

#[test]
fn a_refusal_has_the_right_kind() {
    let failure = Scene::new(3, &[0]).with(2, |member| member.serves = false).plan().unwrap_err();
    assert_eq!(failure.kind, ErrorKind::QuorumRisk);
    let stopped = (0..3).fold(Scene::new(3, &[0, 1, 2]), |scene, index| {
        scene.with(index, |member| (member.serves, member.started) = (false, index == 0))
    });
    assert_eq!(stopped.plan().unwrap_err().kind, ErrorKind::Conflict);
}

#[test]
fn check_mode_knows_that_the_files_of_jobs_are_gone() {
    let keys = json!({ "path": "/etc/etcd/backup-credentials.json", "state": "absent", "sensitive": true });
    let files = Scene::new(3, &[0]).predicted()["cleanup"]["files"].take();
    assert!(files.as_array().unwrap().contains(&keys) && files.to_string().contains("/etc/etcd/autopilot.json"));
}

#[test]
fn the_cleanup_has_options_of_etcd_conf() {
    let cleanup = Scene::new(3, &[0]).removal()["cleanup"].take();
    assert!(
        cleanup["files"].as_array().unwrap().contains(&json!({ "path": "/etc/etcd/server.key", "state": "absent" }))
    );
    assert_eq!([&cleanup["config_state"], &cleanup["directories"][0]["state"]], ["absent"; 2]);
    read_arguments(&etcd_modules::EtcdConf::SPEC, serde_json::from_value(cleanup).unwrap()).0.unwrap();
}
