//! From every playbook in every recorded situation, each remedy is given to the planner again. That ends in a plan, or in a step for a
//! person, and never leads back to a command that was refused.

use crate::run::{Run, call, merged};
use crate::{FIRST, HOSTS};
use etcd_errors::{Failure, Manual, Playbook, refused};
use etcd_facts::{Object, Outcome};
use etcd_modules::EtcdAdopt;
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// A command line, as a remedy describes it.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[serde(default)]
struct Command {
    playbook: Option<Playbook>,
    limit: Option<String>,
    tags: BTreeSet<String>,
    variables: Object,
    force: BTreeSet<String>,
    member: Option<String>,
}

impl Command {
    fn hosts(&self) -> Vec<&str> {
        self.limit.as_ref().or(self.member.as_ref()).map_or(HOSTS.into(), |hosts| hosts.split_terminator(',').collect())
    }

    /// A remedy without a program adds its options to this command.
    fn followed_by(&self, remedy: &Value) -> Self {
        let mut next = Self::deserialize(remedy).unwrap();
        // All hosts are in the one group that a pattern can name. A user who leaves out a further host keeps the others out.
        next.limit = next.limit.and_then(|pattern| match pattern.split_once(",!") {
            Some((_, out)) => {
                Some(Vec::from_iter(self.hosts().into_iter().filter(|host| !out.contains(host))).join(","))
            }
            None => pattern.starts_with(char::is_numeric).then_some(pattern),
        });
        if next.playbook.is_some() || next.member.is_some() {
            return next;
        }

        let mut same = self.clone();
        same.limit = next.limit.or(same.limit);
        same.tags.extend(next.tags);
        same.variables.extend(next.variables);
        same.force.extend(next.force);
        same
    }
}

/// What a user may try first.
fn first_commands() -> Vec<Command> {
    let plain = [
        "etcd",
        "etcd_adopt",
        "etcd_backup",
        "etcd_consumers",
        "etcd_monitor",
        "etcd_recover",
        "etcd_rm",
        "etcd_status",
    ];
    let mut all = Vec::from(plain.map(|playbook| json!({ "playbook": playbook })));
    for tag in ["etcd_defrag", "etcd_compact", "etcd_disarm", "etcd_reboot", "etcd_stop", "etcd_start"] {
        all.push(json!({ "playbook": "etcd_maintain", "tags": [tag] }));
    }
    all.extend([
        json!({ "playbook": "etcd", "tags": ["etcd_cert"] }),
        json!({ "playbook": "etcd_adopt", "tags": ["etcd_takeover"] }),
        json!({ "playbook": "etcd_rm", "limit": HOSTS[2] }),
        json!({ "playbook": "etcd_restore", "variables": { "etcd_snapshot": "FILE" } }),
        json!({ "playbook": "etcd_upgrade", "variables": { "etcd_version": "3.6.14" } }),
    ]);
    serde_json::from_value(all.into()).unwrap()
}

/// The situation with facts for each task. Those of `etcd_info` differ only in what they add, so the fullest one stands in.
pub(crate) fn situation(name: &str) -> Run {
    const TASKS: [&str; 7] = ["cluster", "recover", "restore", "usage", "member", "upgrade", "host"];
    let mut run =
        if let Some(name) = name.strip_prefix("kubeadm/") { crate::kubernetes::on(name) } else { Run::on(name) };
    for results in run.recording.results.values_mut() {
        let fullest = TASKS.iter().find_map(|task| results.get(*task)).unwrap().clone();
        for task in TASKS {
            results.entry(task).or_insert_with(|| fullest.clone());
        }
    }
    run.stops_at_unrecorded = true;
    run.with(json!({ "role": "etcd" }))
}

/// The same if a unit starts a container or a script, whose settings no run knows while it is down.
fn scripted(name: &str) -> Run {
    let mut run = situation(name);
    if name.starts_with("kubeadm/") {
        return run;
    }
    for results in run.recording.results.values_mut() {
        results["instances"]["instances"].as_array_mut().unwrap().retain(|instance| instance["down"] != true);
    }
    run.edit(|_, facts| facts["host"]["supervised"] = Value::Null)
}

/// Plans a command, with values in the places that a message leaves to the user.
fn plan(situation: &Run, command: &Command) -> Result<Outcome, Failure> {
    let mut run = situation.set(command.variables.clone().into());
    for (name, value) in
        [("etcd_snapshot", json!("/good.db")), ("etcd_timeout", json!(600)), ("etcd_recover_from", json!(FIRST))]
    {
        if run.variable(name).as_str().is_some_and(|word| word.starts_with(char::is_uppercase)) {
            run = run.set(json!({ name: value }));
        }
    }
    if !command.force.is_empty() {
        run = run.set(json!({ "etcd_force": command.force }));
    }
    let hosts = Vec::from_iter(command.hosts().into_iter().filter(|host| run.hosts.contains_key(*host)));
    if hosts.is_empty() {
        return Ok(Outcome::new(false));
    }
    run = run.limit(&hosts);
    let tags = Vec::from_iter(command.tags.iter().map(String::as_str));

    match (command.playbook.unwrap_or(Playbook::Remove), &tags[..]) {
        (Playbook::Etcd, []) => run.converge(),
        (Playbook::Etcd, tags) => run.tags(tags).converge(),
        (Playbook::Adopt, []) => call::<EtcdAdopt>(
            json!({ "state": "described", "observed": recorded(&run, "instances"), "dest": run.path("adopted.yml") }),
        ),
        (Playbook::Adopt, _) => run.take_over(&recorded(&run, "instances")),
        (Playbook::Backup, _) => run.backup(),
        (Playbook::Consumers, _) => {
            run.plan("etcd_consumers", json!({ "state": "consumers", "hosts": hosts, "batch": hosts }))
        }
        (Playbook::Maintain, tags) => run.with(json!({ "role": "etcd_maintain" })).maintain(tags[0]),
        (Playbook::Monitor, _) => run.monitor(),
        (Playbook::Recover, _) => run.recover(),
        (Playbook::Remove, _) => run.remove(),
        (Playbook::Restore, tags) => run.restore_with("good", restoring(&run, tags)),
        (Playbook::Status, _) => run.status(),
        (Playbook::Upgrade, _) => run.upgrade(),
    }
}

/// The results of a task whose facts are recorded under its name.
pub(crate) fn recorded(run: &Run, task: &str) -> Value {
    let results = run.recording.results.iter().filter_map(|(host, results)| Some((host.clone(), results.get(task)?)));
    results
        .map(|(host, result)| (host, result.get(task).map_or_else(|| result.clone(), |facts| json!({ "etcd": facts }))))
        .collect()
}

pub(crate) fn restoring(run: &Run, tags: &[&str]) -> Value {
    let options = json!({ "rollback": tags == ["etcd_rollback"], "control_planes": recorded(run, "control_plane") });
    run.recording.results[FIRST]
        .get("verify_good")
        .map_or(options.clone(), |own| merged(options, &json!({ "verified": own })))
}

/// Follows advice, and notes where it fails the user.
struct Follower<'a> {
    plan: &'a dyn Fn(&Command) -> Result<Outcome, Failure>,
    /// The commands that have led here, each with the message that names the next one.
    path: Vec<(Command, String)>,
    followed: Vec<Command>,
    faults: BTreeSet<String>,
}

impl Follower<'_> {
    fn faults(plan: &dyn Fn(&Command) -> Result<Outcome, Failure>) -> BTreeSet<String> {
        let mut follower = Follower { plan, path: Vec::new(), followed: Vec::new(), faults: BTreeSet::new() };
        first_commands().iter().for_each(|command| follower.follow(command));
        follower.faults
    }

    fn follow(&mut self, command: &Command) {
        if let Some(start) = self.path.iter().position(|(earlier, _)| earlier == command) {
            let messages = Vec::from_iter(self.path[start..].iter().map(|(_, message)| message.as_str()));
            self.faults.insert(format!("a circle: {}", messages.join("\n  then: ")));
        }
        if self.followed.contains(command) || command.hosts().is_empty() {
            return;
        }
        self.followed.push(command.clone());

        let Err(failure) = (self.plan)(command) else { return };
        let refusals = failure.details.get("refusals").and_then(Value::as_array);
        for refusal in refusals.unwrap_or_else(|| panic!("{command:?} is neither planned nor refused: {failure}")) {
            let (message, remedies) = (refusal["message"].as_str().unwrap(), refusal["remedies"].as_array().unwrap());
            self.check_declared(message, remedies);
            for remedy in remedies.iter().filter(|remedy| remedy["after"].is_null()) {
                self.path.push((command.clone(), format!("[{}] {message}", remedy["text"].as_str().unwrap())));
                self.follow(&command.followed_by(remedy));
                self.path.pop();
            }
        }
    }

    /// A playbook that is only in the text could not be followed.
    fn check_declared(&mut self, message: &str, remedies: &[Value]) {
        let is_declared = |rest: &str| remedies.iter().any(|remedy| rest.starts_with(remedy["text"].as_str().unwrap()));
        if !message.match_indices("./etcd").all(|(start, _)| is_declared(&message[start..])) {
            self.faults.insert(format!("a command that is no remedy: {message}"));
        }
    }
}

/// In four parts, which run side by side.
#[test_case::test_matrix(["recordings", "kubeadm"], [0, 1, 2, 3])]
fn advice_ends_in_a_plan_or_in_a_step_for_a_person(directory: &str, part: usize) {
    let files = std::fs::read_dir(format!("{}/tests/recorded/{directory}", env!("CARGO_MANIFEST_DIR"))).unwrap();
    let names =
        BTreeSet::from_iter(files.map(|file| file.unwrap().path().file_stem().unwrap().to_str().unwrap().to_owned()));

    let mut faults = Vec::new();
    for name in names.iter().filter(|name| *name != "baseline").skip(part).step_by(4) {
        let run = situation(&format!("{directory}/{name}"));
        faults.extend(Follower::faults(&|command| plan(&run, command)).iter().map(|fault| format!("{name}: {fault}")));
    }
    assert!(names.len() > 4 && faults.is_empty(), "{}", faults.join("\n"));
}

/// For a member without data, etcd.yml names the recovery.
#[test]
fn a_planted_circle_is_found() {
    let run = situation("data_lost");
    let faults = |converge: etcd_errors::Command| {
        Follower::faults(&|command| match command.playbook {
            Some(Playbook::Recover) => Err(refused!(DataLost, converge = converge.clone(); "planted: {converge}")),
            _ => plan(&run, command),
        })
    };

    let converge = Playbook::Etcd.run();
    assert!(faults(converge.clone()).iter().any(|fault| fault.starts_with("a circle") && fault.contains("planted")));
    assert_eq!(faults(converge.after(Manual::RepairHost)), BTreeSet::new());
}

#[test_case::test_case("theirs_full", "etcdctl alarm disarm")]
#[test_case::test_case("theirs_without_quorum", "force-new-cluster")]
#[test_case::test_case("theirs_expired", "have the same CA issue new ones")]
#[test_case::test_case("theirs_damaged", "etcdutl snapshot restore")]
#[test_case::test_case("kubeadm/new_address", "kubeadm init phase certs all")]
#[test_case::test_case("kubeadm/other_directory", "correct etcd_data")]
fn what_no_run_repairs_gets_the_steps_by_hand(name: &str, step: &str) {
    let failure = scripted(name).recover().unwrap_err();
    assert!(failure.msg.contains(step), "{failure}");
}

#[test_case::test_case("theirs_full", "etcdctl alarm disarm")]
#[test_case::test_case("theirs_without_quorum", "initial-cluster-state existing")]
#[test_case::test_case("theirs_expired", "have the same CA issue new ones")]
#[test_case::test_case("theirs_damaged", "--bump-revision")]
fn its_status_and_its_restore_name_no_run_that_would_refuse(name: &str, step: &str) {
    let run = scripted(name);
    let report = run.status().unwrap().values["report"].clone();
    let lines = report.as_array().unwrap().iter().map(|line| line.as_str().unwrap());
    let critical = Vec::from_iter(lines.filter(|line| line.starts_with("CRITICAL")));
    assert!(critical.len() == 1 && critical[0].contains(step), "{report}");

    let refused = run.set(json!({ "etcd_snapshot": "/good.db" })).restore_with("good", restoring(&run, &[]));
    let refused = refused.unwrap_err().msg;
    assert!(refused.contains(step) && !refused.contains("etcd_install"), "{refused}");
}

#[test]
fn members_of_another_installer_that_have_founded_a_second_cluster_are_named() {
    let run = scripted("theirs_full").edit(|host, facts| {
        if host == FIRST {
            facts["data"]["cluster_id"] = json!("abc");
        }
    });
    let failure = run.recover().unwrap_err();
    assert!(failure.msg.contains("data of several clusters") && failure.msg.contains("abc on 192.0.2.11"), "{failure}");
}

#[test]
fn no_host_joins_the_members_of_another_installer() {
    let mut run = situation("theirs_full").set(json!({ "etcd_init": "existing" })).limit(&[HOSTS[2]]);
    run.recording.results.insert(HOSTS[2].into(), situation("fresh").recording.results[HOSTS[2]].clone());
    let failure = run.converge().unwrap_err();
    assert!(failure.msg.contains("another installer has set up"), "{failure}");
}

#[test]
fn a_host_that_is_to_join_gets_no_steps_for_a_restore() {
    let run = scripted("theirs_damaged").set(json!({ "etcd_init": "existing" })).limit(&[HOSTS[2]]);
    let failure = run.converge().unwrap_err();
    assert!(failure.msg.contains("etcdctl member add") && !failure.msg.contains("snapshot restore"), "{failure}");
}

#[test]
fn a_cluster_that_is_down_is_no_reason_to_delete_its_inventory() {
    let run = scripted("theirs_damaged");
    std::fs::write(run.path("adopted.yml"), "etcd: {}").unwrap();
    let failure = plan(&run, &Command { playbook: Some(Playbook::Adopt), ..Command::default() }).unwrap_err();
    assert!(failure.msg.contains("no member was found") && !failure.msg.contains("delete it"), "{failure}");
}

/// No run moves a static pod, or removes it.
#[test_case::test_case("new_address", "./etcd-recover.yml changes the member's peer URL", "./etcd.yml")]
#[test_case::test_case("other_directory", "has its data in /var/lib/restored", "./etcd-rm.yml")]
fn the_status_of_a_changed_node_names_the_change(name: &str, change: &str, refused: &str) {
    let report = situation(&format!("kubeadm/{name}")).status().unwrap().values["report"].to_string();
    assert!(report.contains(change) && !report.contains(refused), "{report}");
}

#[test]
fn a_pod_with_another_directory_is_not_removed() {
    let failure = situation("kubeadm/other_directory").force("in_use").remove().unwrap_err();
    assert!(failure.msg.contains("correct etcd_data"), "{failure}");
}

#[test]
fn the_status_without_a_quorum_names_the_members_that_do_not_run() {
    let report = situation("no_quorum").status().unwrap().values["report"].to_string();
    assert!(report.contains("192.0.2.12: etcd does not run"), "{report}");
    assert!(!report.contains("192.0.2.11: etcd does not run"), "{report}");
}
