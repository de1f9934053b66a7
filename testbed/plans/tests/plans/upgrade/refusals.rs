//! What prevents an upgrade. Each message names the cause and the next step, and some have an override.

use super::scene::{Scene, down};
use etcd_errors::Code;
use etcd_plans::{upgrade_waves, wave_count};
use serde_json::{Value, json};
use test_case::test_case;

/// Five members that can be upgraded.
fn five() -> Scene {
    Scene::new(&["3.6.14"; 5], "3.6.17")
}

#[test_case(five().alarm("NOSPACE"), &[Code::Alarm], &["cluster etcd has the alarm NOSPACE", "./etcd-recover.yml"]; "alarm")]
#[test_case(five().with(4, |member| member.hash = 8), &[Code::DataDiffers], &["hold different data at revision 5", "./etcd-recover.yml"]; "different data")]
#[test_case(five().with(4, |member| member.learner = true), &[Code::UpgradeLearner], &["etcd-5 (5) of cluster etcd is a learner", "./etcd.yml -l 10.0.0.5", "-e etcd_force=learner"]; "learner")]
#[test_case(five().with(4, |member| (member.serves, member.started) = (false, false)), &[Code::UpgradeUnhealthy], &["has never started", "./etcd-recover.yml"]; "unstarted member")]
#[test_case(five().with(3, |member| member.serves = false).with(4, |member| member.serves = false), &[Code::UpgradeUnhealthy], &["etcd-4 (4), etcd-5 (5) of cluster etcd are down", "./etcd-recover.yml"]; "two members that are down")]
#[test_case(five().with(4, |member| (member.serves, member.data) = (false, false)), &[Code::DataLost], &["/data/etcd of 10.0.0.5 does not hold its data", "./etcd-recover.yml"]; "lost data")]
#[test_case(five().with(4, |member| member.known = false), &[Code::UpgradeUnhealthy], &["etcd-5 (5) of cluster etcd is not in the inventory", "etcd_rm_members\": [\"5\"]"]; "member that the inventory lacks")]
#[test_case(five().with(3, |member| member.asked = false).with(4, |member| member.asked = false), &[Code::PartialUpgrade], &["10.0.0.4, 10.0.0.5 of cluster etcd are not in this run", "run the same command again with -l etcd"]; "limited run")]
#[test_case(five().with(4, |member| member.reachable = false), &[Code::PartialUpgrade], &["10.0.0.5 cannot be reached over SSH (timed out)", "./etcd-rm.yml -l 10.0.0.5"]; "unreachable host")]
fn unhealthy_clusters(scene: Scene, codes: &[Code], parts: &[&str]) {
    scene.refused(codes, parts);
}

#[test]
fn a_cluster_without_a_leader() {
    let stopped = |member: &mut super::scene::Member| member.serves = false;
    let scene = Scene::new(&["3.6.14"; 3], "3.6.17").with(0, stopped).with(1, stopped);
    scene.refused(
        &[Code::NoLeader],
        &["cannot find out who leads cluster etcd", "./etcd-recover.yml", "-e etcd_force=outage"],
    );
    // One member still runs, so the cluster is not stopped.
    scene.force("outage").refused(&[Code::NoLeader], &["cannot find out who leads cluster etcd"]);
}

#[test_case(&["3.6.14"; 3], "new", &[Code::InvalidTarget], &["etcd_version of cluster etcd: \"new\" is not a version"]; "no version")]
#[test_case(&["3.6.14"; 3], "", &[Code::InvalidTarget], &["etcd_version is not set for cluster etcd", "-e etcd_version=VERSION"]; "not set")]
#[test_case(&["3.6.14"; 3], "3.9", &[Code::InvalidTarget], &["no release of that series is known", "such as 3.9.1"]; "unknown series")]
#[test_case(&["3.6.14"; 3], "3.5.36", &[Code::Downgrade], &["3.5.36, which is older", "set etcd_version to 3.6.14", "-e etcd_force=downgrade"]; "older version")]
#[test_case(&["3.6.17"; 3], "3.6.14", &[Code::Downgrade], &["3.6.14, which is older", "set etcd_version to 3.6.17", "-e etcd_force=downgrade"]; "older patch release")]
#[test_case(&["3.5.36"; 3], "3.4.44", &[Code::InvalidTarget], &["cannot go back to an older minor version", "set etcd_version to another"]; "impossible downgrade")]
#[test_case(&["3.5.36", "3.6.17", "3.6.17"], "3.5.36", &[Code::Downgrade], &["has members with etcd 3.6.17", "3.5.36, which is older", "-e etcd_force=downgrade"]; "back from the middle of an upgrade")]
#[test_case(&["3.5.36"; 3], "3.7.4", &[Code::SeveralSteps], &["one minor version at a time", "-e etcd_version=3.6.17;", "-e etcd_upgrade_path=true"]; "two minor versions")]
#[test_case(&["3.5.16"; 3], "3.6.17", &[Code::SeveralSteps], &["all members need 3.5.32 or newer", "-e etcd_version=3.5.36;", "-e etcd_upgrade_path=true"]; "below the floor")]
#[test_case(&["3.7.4"; 3], "3.9.1", &[Code::InvalidTarget], &["leads through etcd 3.8.0", "-e etcd_version=3.8.0"]; "through an unknown series")]
#[test_case(&["3.5.36"; 3], "3.6.3", &[Code::DefectiveRelease], &["would get etcd 3.6.3, which may not start", "to 3.6.11 or newer", "-e etcd_force=release"]; "release with a defect")]
#[test_case(&["3.4.23"; 3], "3.5.1", &[Code::DefectiveRelease], &["would get etcd 3.5.1, which can leave members with different data"]; "release that loses data")]
fn versions(versions: &[&str], target: &str, codes: &[Code], parts: &[&str]) {
    Scene::new(versions, target).refused(codes, parts);
}

#[test]
fn downgrades_do_not_lead_to_releases_that_lose_data() {
    Scene::new(&["3.5.36"; 3], "3.5.1")
        .force("downgrade")
        .refused(&[Code::DefectiveRelease], &["would get etcd 3.5.1, which can leave members"]);
}

#[test]
fn releases_without_an_archive() {
    let path = Scene::new(&["3.5.16"; 3], "3.6.17").ask("path", true);
    path.clone().installed_from("package", "").refused(
        &[Code::ArchiveNeeded],
        &["etcd_install_method of cluster etcd is package", "-e etcd_install_method=archive -e etcd_archive=https://"],
    );
    let one = path.installed_from("archive", "/etcd.tar.gz");
    one.refused(
        &[Code::ArchiveNeeded],
        &["etcd_archive of cluster etcd names one archive, and the path to etcd 3.6.17 takes several", "{version}"],
    );
    assert_eq!(wave_count(&five().installed_from("archive", "/etcd.tar.gz").plan()), 5);
    Scene::new(&["3.5.36"; 3], "3.7.4").ask("path", true).ask("releases", json!(["3.5.36", "3.7.4"])).refused(
        &[Code::InvalidTarget],
        &["leads through etcd 3.6.0", "put its archive next to that of the requested version"],
    );
}

#[test]
fn members_that_are_too_far_apart() {
    let scene = Scene::new(&["3.4.23", "3.4.23", "3.6.17"], "3.6.17").with(2, |member| member.serves = false);
    scene.refused(
        &[Code::UpgradeUnhealthy],
        &["only one minor version apart, and 10.0.0.3 has etcd 3.6.17", "install etcd 3.4.23 there"],
    );
}

#[test]
fn hosts_that_ask_for_different_versions() {
    let mut scene = five();
    scene.wanted[4] = json!("3.7.4");
    scene.refused(&[Code::InvalidTarget], &["etcd_version differs between the hosts of cluster etcd (3.6.17, 3.7.4)"]);
    scene.wanted[4] = Value::Null;
    scene.refused(&[Code::InvalidTarget], &["(not set, 3.6.17)"]);
}

#[test_case(Some("on"), "authentication of cluster etcd is on"; "on")]
#[test_case(None, "authentication of cluster etcd may be on"; "unknown")]
fn rolling_upgrades_from_3_4_with_authentication(auth: Option<&'static str>, part: &str) {
    let scene = Scene::new(&["3.4.23"; 3], "3.5.36").authenticated(auth);
    scene.refused(&[Code::OutageNeeded], &[part, "-e etcd_force=outage"]);
    let one_down = scene.force("outage").with(2, |member| *member = down(member.version));
    one_down.refused(
        &[Code::UpgradeUnhealthy],
        &["etcd-3 (3) of cluster etcd is down, and members that are upgraded together must all serve"],
    );
}

#[test]
fn keys_that_the_next_version_lacks() {
    let configurations = json!({ "10.0.0.2": { "enable-v2": true } });
    let scene = Scene::new(&["3.5.36"; 3], "3.6.17").ask("configurations", configurations);
    scene.refused(&[Code::KeyRemoved], &["etcd_config_extra of 10.0.0.2: enable-v2 was removed in etcd 3.6"]);
}

#[test]
fn what_etcd_survives_can_be_overridden() {
    let learner = five().with(4, |member| member.learner = true).force("learner").plan();
    assert_eq!(upgrade_waves(&learner)["10.0.0.5"], 0);
    assert_eq!(wave_count(&Scene::new(&["3.6.17"; 3], "3.7.3").force("release").plan()), 3);
    Scene::new(&["3.4.23"; 3], "3.5.1").force("release").refused(&[Code::DefectiveRelease], &["would get etcd 3.5.1"]);
}

#[test]
fn all_problems_are_in_one_message() {
    let scene = Scene::new(&["3.5.36"; 3], "3.7.4").alarm("NOSPACE").with(2, |member| member.learner = true);
    scene.refused(
        &[Code::Alarm, Code::SeveralSteps, Code::UpgradeLearner],
        &["3 problems: ", "alarm NOSPACE", "-e etcd_upgrade_path=true"],
    );
}

/// Applications that stop working are known by their version.
#[test_case("3.0.2", "on", false; "an old release")]
#[test_case("4.1.5", "on", true; "a new release")]
#[test_case("3.3.9", "on", true; "the fix in the oldest series")]
#[test_case("4.0.8", "on", true; "the fix in the previous series")]
#[test_case("4.0.7", "on", false; "a release just before the fix")]
#[test_case("4.2.0", "on", true; "a newer series")]
#[test_case("3.0.2", "off", true; "an old release without authentication")]
fn old_applications(version: &str, auth: &'static str, accepted: bool) {
    let found = json!({ "application": { "name": "patroni", "version": version }, "item": { "host": "10.0.0.9" } });
    let silent = json!({ "failed": true, "item": { "host": "10.0.0.8" } });
    let scene = Scene::new(&["3.5.16"; 3], "3.5.36").authenticated(Some(auth));
    let scene = scene.ask("applications", json!({ "10.0.0.1": { "results": [found, silent] } }));
    if accepted {
        scene.plan();
    } else {
        scene.refused(
            &[Code::ConsumerTooOld],
            &[
                &format!("patroni {version} on 10.0.0.9 cannot use cluster etcd"),
                if version == "4.0.7" { "upgrade it to 4.0.8" } else { "upgrade it to 3.3.9" },
                "-e etcd_force=release",
            ],
        );
        scene.force("release").plan();
    }
}
