//! The steps on each host, and whether all hosts are ready for them.

use super::scene::{HOSTS, Scene, agreed, member_id, predicted, run};
use etcd_plans::{has_step, hosts_of};
use proptest::prelude::*;
use serde_json::{Map, Value, json};
use test_case::test_case;

fn result(plan: &Value) -> Value {
    run(&json!({ "state": "restore_ready", "restore": plan, "predicted": {} })).unwrap().values.into()
}

/// The task of a plan on a host.
fn tasks(plan: &Value, host: usize) -> Value {
    result(plan)["hosts"][HOSTS[host]].take()
}

/// The phase in the record among these files; whether the unit is prevented from starting; and how many files are deleted.
fn written(files: &Value) -> (Option<String>, bool, usize) {
    let all = files.as_array().unwrap();
    let content =
        |name: &str| all.iter().find(|file| file["path"].as_str().unwrap().ends_with(name))?["content"].as_str();
    let note = content("restore.json")
        .map(|text| serde_json::from_str::<Value>(text).unwrap()["phase"].as_str().unwrap().to_owned());
    (note, content("restore.conf").is_some(), all.iter().filter(|file| file["state"] == "absent").count())
}

#[test]
fn etcd_does_not_start_before_all_hosts_are_done() {
    let plan = Scene::new().plan().unwrap();
    let host = tasks(&plan, 1);
    assert_eq!(host["restores"], true);
    assert!(["record", "restore", "start"].iter().all(|step| has_step(&result(&plan), step, HOSTS[1])));
    assert_eq!(written(&host["files"]["stop"]), (Some("restoring".into()), true, 1));
    assert_eq!(written(&host["files"]["start"]), (Some("starting".into()), false, 1));
    assert_eq!(written(&host["files"]["end"]), (Some("restored".into()), false, 0));
    // The next run reads the record.
    let note = host["files"]["stop"][0]["content"].as_str().unwrap();
    let left = Scene::new().on(1, |seen| seen["restore"] = serde_json::from_str(note).unwrap());
    assert_eq!(left.ask("time", json!("20260109T000000Z")).plan().unwrap()["token"], plan["token"]);
    // One host queries the cluster for all.
    assert_eq!(HOSTS.iter().enumerate().filter(|(index, _)| tasks(&plan, *index)["hash"] == true).count(), 1);
}

#[test]
fn previous_data_is_put_back() {
    let lost = Scene::new().on(0, |seen| seen["data"] = json!({ "state": "absent" }));
    let notes = agreed(&lost.plan().unwrap(), [Some(1009); 3]).unwrap()["notes"].clone();
    let done = (0..3).fold(lost, |scene, index| scene.noted(index, &notes, "restored", "new"));
    let plan = done.ask("rollback", json!(true)).plan().unwrap();
    let (empty, back) = (tasks(&plan, 0), tasks(&plan, 1));
    let hosts = ["empty", "roll_back", "start"].map(|step| hosts_of(&result(&plan), step));
    assert_eq!(json!(hosts), json!([HOSTS[..1], HOSTS[1..], HOSTS[1..]]));
    assert!(has_step(&result(&plan), "finish", HOSTS[1]));
    for (host, flags) in [(&empty, [false, false]), (&back, [true, true])] {
        assert_eq!(["returns", "hash"].map(|flag| host[flag] == true), flags, "{host}");
    }
    assert_eq!(back["former_member_id"], json!(member_id(1, "etcd")));
    assert_eq!(written(&back["files"]["stop"]), (Some("returning".into()), true, 1));
    assert_eq!(written(&back["files"]["start"]), (Some("returned".into()), false, 1));
    assert_eq!(written(&back["files"]["end"]), (None, false, 1));
}

#[test]
fn a_snapshot_on_a_host_is_fetched_to_its_own_directory() {
    let mut arguments = Scene::new().arguments();
    assert_eq!(run(&arguments).unwrap().values["restore"]["source"], "/backups/it.db");
    arguments["file"]["host"] = json!(HOSTS[0]);
    let plan = run(&arguments).unwrap().values["restore"].clone();
    let fetched = plan["fetched"].as_str().unwrap();
    assert!(fetched.starts_with("/home/me/.ansible/tmp/etcd-restore-etcd-"), "{fetched}");
    assert_eq!(plan["source"], format!("{fetched}/snapshot.db"));
}

/// The result of a task on a host; none if it can no longer be reached.
fn reply() -> impl Strategy<Value = Option<Value>> {
    let failed = json!({ "failed": true, "msg": "there is no room." });
    let replies = vec![Some(predicted(Some(1009))); 8].into_iter();
    let others = [Some(predicted(Some(6))), Some(failed), Some(json!({ "unreachable": true, "msg": "x" })), None];
    proptest::sample::select(replies.chain(others).collect::<Vec<_>>())
}

proptest! {
    /// Whatever the hosts reply: nothing is sent or stopped unless all of them are ready and would start alike. Hosts that are not ready are
    /// named. Another call gives the same result.
    #[test]
    fn a_restore_begins_on_all_hosts_or_on_none(replies in proptest::collection::vec(reply(), 3), unsent in proptest::option::weighted(0.3, 0usize..3)) {
        let plan = Scene::new().plan().unwrap();
        let given: Map<String, Value> =
            HOSTS.iter().zip(&replies).filter_map(|(host, reply)| Some(((*host).to_owned(), reply.clone()?))).collect();
        let sent: Map<String, Value> =
            unsent.iter().map(|index| (HOSTS[*index].to_owned(), json!({ "failed": true, "msg": "it did not arrive" }))).collect();
        let ask = |plan: &Value, sent: &Value| {
            run(&json!({ "state": "restore_ready", "restore": plan, "predicted": given, "sent": sent })).unwrap()
        };
        let first = ask(&plan, &json!({}));
        let second = ask(&first.values["restore"], &Value::from(sent));
        let fine = replies.iter().all(|reply| *reply == replies[0] && reply.as_ref().is_some_and(|reply| reply["restored"].is_object()));
        for (answer, ready) in [(&first, fine), (&second, fine && unsent.is_none())] {
            let plan = &answer.values["restore"];
            let refused = plan["refused"].as_str().unwrap();
            prop_assert_eq!((plan["sends"] == true, refused.is_empty()), (ready, ready));
            for (host, reply) in HOSTS.iter().zip(&replies) {
                let troubled = reply.as_ref().is_none_or(|reply| reply["restored"].is_null());
                prop_assert!(!troubled || refused.contains(&format!("{host}: ")), "{}", refused);
            }
        }
        if fine && unsent.is_none() {
            prop_assert_eq!(&first.values["restore"], &second.values["restore"]);
        }
    }
}

/// The names of the steps in a phase. The role has a file for each.
fn phase<'a>(steps: &'a Value, phase: &str) -> Vec<&'a str> {
    let tasks = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../roles/etcd_restore/tasks");
    let steps = steps.as_array().unwrap().iter().filter(|step| step["phase"] == phase);
    let names = steps.map(|step| step["name"].as_str().unwrap());
    names.inspect(|name| assert!(tasks.join(name).with_extension("yml").is_file(), "{name}")).collect()
}

#[test_case(&json!({}), &["send"]; "not yet sent")]
#[test_case(&json!({ HOSTS[0]: {}, HOSTS[1]: {}, HOSTS[2]: {} }), &[]; "sent")]
#[test_case(&json!({ HOSTS[0]: { "failed": true } }), &["give_up"]; "failed")]
fn the_snapshot_is_sent_once_before_members_stop(sent: &Value, preparing: &[&str]) {
    let plan = Scene::new().plan().unwrap();
    let replies: Map<String, Value> = HOSTS.iter().map(|host| ((*host).to_owned(), predicted(Some(6)))).collect();
    let ready = run(&json!({ "state": "restore_ready", "restore": plan, "predicted": replies, "sent": sent })).unwrap();
    let steps = &ready.values["steps"];
    assert_eq!(phase(steps, "preparing"), preparing);
    assert_eq!(phase(steps, "replacing"), ["record", "stop", "restore"]);
    assert_eq!(phase(steps, "starting"), ["allow_start", "start", "verify", "finish", "remove_copy", "report"]);
}
