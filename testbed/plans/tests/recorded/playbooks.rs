//! The calls of `etcd_inventory` and `etcd_plan` that each playbook makes. The tasks on hosts are those of
//! `molecule/recordings/tasks.jq`.

use crate::run::{Run, call, merged};
use crate::{FIRST, HOSTS};
use etcd_errors::Failure;
use etcd_facts::{Object, Outcome};
use etcd_modules::EtcdPlan;
use serde_json::{Value, json};

impl Run {
    /// `etcd.yml`
    pub(crate) fn converge(&self) -> Result<Outcome, Failure> {
        self.converge_before(&[])
    }

    /// The first batch of a play with `serial`, which these hosts follow.
    pub(crate) fn converge_before(&self, later: &[&str]) -> Result<Outcome, Failure> {
        let Outcome { values: inventory, warnings, .. } = self.with(json!({ "configures": true })).inventory()?;
        let steps = &inventory["steps"];
        let options = json!({ "state": "start", "steps": steps, "starts": steps["starts"], "batched": later, "desired": inventory["hosts"] });
        let mut hosts = self.play_hosts();
        hosts.retain(|host| !self.unreachable.contains(host) && !later.contains(&host.as_str()));
        let mut observed = self.registered(&hosts, "host");
        for (host, result) in &mut observed {
            if inventory["hosts"][host]["cluster_without_data"] == true && result["etcd"]["data"]["state"] == "absent" {
                *result = self.recording.result(host, "cluster");
            }
        }
        let mut outcome = plan(&inventory, observed, &options)?;
        if !takers(&outcome, "inspect").is_empty() && takers(&outcome, "clean").is_empty() {
            let outside =
                json!({ "inspected": true, "outside": self.registered(&takers(&outcome, "inspect_others"), "member") });
            outcome = plan(&inventory, self.registered(&hosts, "cluster"), &merged(options, &outside))?;
        }
        outcome.warnings.extend(warnings);
        Ok(outcome)
    }

    /// `etcd-rm.yml`
    pub(crate) fn remove(&self) -> Result<Outcome, Failure> {
        let inventory = self.with(json!({ "removes": true })).inventory()?.values;
        let (hosts, members) = (self.play_hosts(), self.variable("etcd_rm_members"));
        let ends = inventory["removal"]["ends"] != json!([]) && members.is_null();
        let options = json!({
            "state": "remove", "hosts": hosts, "without_limit": !self.is_limited(), "members": members, "steps": inventory["steps"], "targets": inventory["targets"],
            "outside": self.registered(&names(&inventory["removal"]["ask"]), "member"),
        });
        plan(&inventory, self.registered(&hosts, if ends { "usage" } else { "member" }), &options)
    }

    /// `etcd-restore.yml` with one of the files that the situation `healthy` has verified.
    pub(crate) fn restore(&self, file: &str) -> Result<Outcome, Failure> {
        self.restore_with(file, json!({}))
    }

    /// The same with other options of the plan.
    pub(crate) fn restore_with(&self, file: &str, other: Value) -> Result<Outcome, Failure> {
        let named = format!("{FIRST}:/var/backups/{file}.db");
        let inventory = self.with_snapshot(&named).inventory()?.values;
        let unhashed = if self.variable("etcd_force") == "unhashed" { "_unhashed" } else { "" };
        let hosts = self.play_hosts();
        let options = json!({
            "state": "restore", "hosts": hosts, "snapshot": named, "file": inventory["file"], "bump": 1_000_000_000,
            "fetch_dir": self.path("tmp"),
            "verified": Self::on("healthy").recording.result(FIRST, &format!("verify_{file}{unhashed}")),
        });
        plan(&inventory, self.registered(&hosts, "restore"), &merged(options, &other))
    }

    pub(crate) fn with_snapshot(&self, named: &str) -> Self {
        self.with(json!({ "file": { "named": named, "hosts": HOSTS, "directory": "/" } }))
    }

    /// `etcd-recover.yml`. It compares data and tries to start members, until the plan asks for neither.
    pub(crate) fn recover(&self) -> Result<Outcome, Failure> {
        let inventory = self.inventory()?.values;
        let hosts = self.play_hosts();
        let options = json!({
            "state": "recover", "hosts": hosts,
            "from": self.variable("etcd_recover_from").as_str().unwrap_or_default(),
            "snapshot": self.variable("etcd_snapshot").as_str().unwrap_or_default(),
        });
        let mut results = json!({});
        for _ in 0..10 {
            let outcome = plan(&inventory, self.registered(&hosts, "recover"), &merged(results, &options))?;
            let last = &outcome.values["recovery"];
            let is_recorded =
                |host: &Value, task| host.as_str().is_none_or(|host| self.recording.results[host].contains_key(task));
            if self.stops_at_unrecorded
                && !(is_recorded(&last["compare"][0]["host"], "compare")
                    && last["start"].as_array().unwrap().iter().all(|host| is_recorded(host, "start")))
            {
                return Ok(outcome);
            }
            results = if let Some(item) = last["compare"].get(0) {
                let compared =
                    merged(json!({ "item": item }), &self.recording.result(item["host"].as_str().unwrap(), "compare"));
                json!({ "recovery": last, "compared": { FIRST: { "results": [compared] } } })
            } else if last["start"] != json!([]) {
                json!({ "recovery": last, "started": self.registered(&names(&last["start"]), "start") })
            } else {
                return nothing_remains(outcome);
            };
        }
        panic!("the recovery does not end");
    }

    /// `etcd-adopt.yml -t etcd_takeover`, with the results of `etcd_adopt`.
    pub(crate) fn take_over(&self, instances: &Value) -> Result<Outcome, Failure> {
        let inventory = self.inventory()?.values;
        let options = json!({ "state": "takeover", "desired": inventory["hosts"], "instances": instances });
        plan(&inventory, self.registered(&self.play_hosts(), "member"), &options)
    }

    /// `etcd-upgrade.yml`
    pub(crate) fn upgrade(&self) -> Result<Outcome, Failure> {
        let inventory = self.inventory()?.values;
        let path = self.variable("etcd_upgrade_path") == true;
        let options = json!({ "state": "upgrade", "releases": inventory["releases"], "path": path });
        plan(&inventory, self.registered(&self.play_hosts(), "upgrade"), &options)
    }

    /// `etcd-maintain.yml -t TAG`
    pub(crate) fn maintain(&self, tag: &str) -> Result<Outcome, Failure> {
        let hosts = self.play_hosts();
        let task = if ["etcd_compact", "etcd_stop"].contains(&tag) { "usage" } else { "cluster" };
        let options = json!({ "state": "maintain", "hosts": hosts, "tags": [tag] });
        plan(&self.tags(&[tag]).inventory()?.values, self.registered(&hosts, task), &options)
    }

    /// `etcd-status.yml`, without the members' metrics.
    pub(crate) fn status(&self) -> Result<Outcome, Failure> {
        self.status_from("cluster")
    }

    /// The same from the results of another task.
    pub(crate) fn status_from(&self, task: &str) -> Result<Outcome, Failure> {
        plan(&self.inventory()?.values, self.registered(&self.play_hosts(), task), &json!({ "state": "status" }))
    }

    /// The hosts that `etcd-status.yml -t etcd_usage` reads.
    pub(crate) fn usage_readers(&self) -> Value {
        let (observed, options) = (self.registered(&self.play_hosts(), "cluster"), json!({ "state": "usage_readers" }));
        plan(&self.inventory().unwrap().values, observed, &options).unwrap().values["readers"].take()
    }

    /// `etcd-backup.yml`
    pub(crate) fn backup(&self) -> Result<Outcome, Failure> {
        let options = json!({ "state": "backup", "starts": true });
        plan(&self.inventory()?.values, self.registered(&self.play_hosts(), "host"), &options)
    }

    /// `etcd-monitor.yml`
    pub(crate) fn monitor(&self) -> Result<Outcome, Failure> {
        let inventory = self.with(json!({ "role": "etcd_monitor" })).inventory()?.values;
        let options = json!({ "state": "monitor", "monitored": inventory["monitoring"]["clusters"] });
        plan(&inventory, self.registered(&self.play_hosts(), "host"), &options)
    }

    /// Any plan of a role that reads the inventory with its tags, and inspects the hosts.
    pub(crate) fn plan(&self, role: &str, options: Value) -> Result<Outcome, Failure> {
        let inventory = self.with(json!({ "role": role })).inventory()?.values;
        let steps = merged(inventory["steps"].clone(), &json!({ "register": true }));
        let options = merged(options, &json!({ "tags": inventory["tags"], "steps": steps }));
        plan(&inventory, self.registered(&self.play_hosts(), "host"), &options)
    }

    /// A variable as a task with `run_once` sees it.
    pub(crate) fn variable(&self, name: &str) -> &Value {
        &self.hosts[&self.play_hosts()[0]][name]
    }

    /// What a task registers on these hosts.
    fn registered(&self, hosts: &[String], task: &str) -> Object {
        let mut results = Object::new();
        for host in hosts {
            let result = if self.unreachable.contains(host) {
                json!({ "unreachable": true })
            } else {
                self.recording.result(host, task)
            };
            results.insert(host.clone(), result);
        }
        results
    }
}

fn plan(inventory: &Object, observed: Object, options: &Value) -> Result<Outcome, Failure> {
    call::<EtcdPlan>(merged(json!({ "clusters": inventory["clusters"], "observed": observed }), options))
}

/// A recovery that can do no more fails with what remains.
fn nothing_remains(outcome: Outcome) -> Result<Outcome, Failure> {
    let remains = outcome.values["remains"].as_str().unwrap();
    if outcome.values["steps"][0]["name"] != "give_up" {
        return Ok(outcome);
    }
    Err(etcd_errors::refused!(RepairIncomplete; "{remains}").with("refusals", &outcome.values["refusals"]))
}

fn names(list: &Value) -> Vec<String> {
    serde_json::from_value(list.clone()).unwrap()
}

/// The hosts of a step.
fn takers(outcome: &Outcome, name: &str) -> Vec<String> {
    let steps = outcome.values["steps"].as_array().unwrap().iter();
    steps.filter(|step| step["name"] == name).flat_map(|step| names(&step["hosts"])).collect()
}
