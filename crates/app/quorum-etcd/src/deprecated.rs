//! The module `etcd_inventory` with the options of release 0.1, in which it also planned. They are deprecated: this file translates
//! them to calls of `etcd_plan`, and the results back. Neither module knows about it.

use ansible_protocol::{Default, Entry, Kind, Module, ModuleSpec, Opt, Ret, Rule};
use etcd_errors::{Failure, refused};
use etcd_facts::{Context, Object, Outcome};
use etcd_modules::{EtcdInventory, EtcdPlan};
use serde_json::{Value, json};

const CURRENT: ModuleSpec = EtcdInventory::SPEC;

const OPTIONS: &[Opt] = &[
    Opt::new("passwords", Kind::List(&Kind::Str), &["Deprecated: use O(secrets). The root passwords of the clusters."])
        .default(Default::Strs(&[]))
        .no_log(),
    Opt::new(
        "clusters",
        Kind::Dict,
        &[
            "Deprecated: use M(quorum.etcd.etcd_plan). The clusters, as an earlier call returned them, instead of O(groups), O(hosts) and O(play_hosts).",
        ],
    ),
    Opt::new(
        "observed",
        Kind::Dict,
        &[
            "Deprecated: use M(quorum.etcd.etcd_plan). The value C(etcd) that M(quorum.etcd.etcd_info) returned on each host.",
        ],
    ),
    Opt::new("outside", Kind::Dict, &["Deprecated: use M(quorum.etcd.etcd_plan). The same on the hosts in RV(ask)."])
        .default(Default::EmptyDict),
    Opt::new(
        "starts",
        Kind::Bool,
        &["Deprecated: use M(quorum.etcd.etcd_plan) with C(state=start). Whether the run starts members."],
    )
    .default(Default::Bool(false)),
    Opt::new(
        "restarts",
        Kind::Dict,
        &[
            "Deprecated: use M(quorum.etcd.etcd_plan) with C(state=restart). The result of M(quorum.etcd.etcd_service) on each host.",
        ],
    ),
    Opt::new(
        "removal",
        Kind::Dict,
        &[
            "Deprecated: use M(quorum.etcd.etcd_plan) with C(state=remove). Its options C(hosts), C(members), C(steps) and C(all).",
        ],
    ),
    Opt::new("restore", Kind::Dict, &[include_str!("../docs/restore.txt")]),
    Opt::new(
        "restored",
        Kind::Dict,
        &["Deprecated: use M(quorum.etcd.etcd_plan) with C(state=restored). RV(restore) of an earlier call."],
    ),
    Opt::new("foretold", Kind::Dict, &[include_str!("../docs/foretold.txt")]),
    Opt::new("recovery", Kind::Dict, &[include_str!("../docs/recovery.txt")]),
];

const STARTING: &str = "O(observed) is set alone";
const RETURNS: &[Ret] = &[
    Ret::new("situations", "dict", "Deprecated: C(hosts) of M(quorum.etcd.etcd_plan).").when(STARTING),
    Ret::new("cleans", "bool", FORWARDED).when(STARTING),
    Ret::new("ask", "list", FORWARDED).when(STARTING),
    Ret::new("join_waves", "list", FORWARDED).when(STARTING),
    Ret::new("neighbours", "list", FORWARDED).when(STARTING),
    Ret::new("safe_to_start", "bool", FORWARDED).when(STARTING),
    Ret::new("speakers", "dict", FORWARDED).when(STARTING),
    Ret::new("restore", "dict", FORWARDED).when("O(restore) or O(foretold) is set"),
    Ret::new("proof", "dict", FORWARDED).when("O(restored) is set"),
    Ret::new("recovery", "dict", FORWARDED).when("O(recovery) is set"),
    Ret::new("waves", "dict", FORWARDED).when("O(restarts) is set"),
    Ret::new("wave_count", "int", FORWARDED).when("O(restarts) is set"),
];
const FORWARDED: &str = "Deprecated: M(quorum.etcd.etcd_plan) returns it under the same name.";

/// The keys of etcd's configuration that say who a member is and where it listens.
const IDENTITY: [&str; 7] = [
    "name",
    "data-dir",
    "listen-client-urls",
    "listen-peer-urls",
    "advertise-client-urls",
    "initial-advertise-peer-urls",
    "initial-cluster",
];

/// More passes than a recovery makes in one run.
const TOO_MANY_PASSES: u32 = 1000;

/// The module `etcd_inventory` of the executable.
pub(crate) struct Inventory;

impl Module for Inventory {
    type Params = Object;
    const SPEC: ModuleSpec = ModuleSpec {
        options: &joined::<_, { CURRENT.options.len() + OPTIONS.len() }>(CURRENT.options, OPTIONS),
        returns: &joined::<_, { CURRENT.returns.len() + RETURNS.len() }>(CURRENT.returns, RETURNS),
        rules: &[Rule::RequiredOneOf(&["hosts", "read", "clusters"])],
        ..CURRENT
    };

    fn run(options: Object, context: &Context) -> Result<Outcome, Failure> {
        let (old, current): (Object, Object) =
            options.into_iter().partition(|(name, _)| OPTIONS.iter().any(|option| option.name == name));
        let old = Value::Object(old);
        let has_passwords = old["passwords"].as_array().is_some_and(|passwords| !passwords.is_empty());
        let (outcome, advice) = if old["clusters"].is_object() {
            (plan(&old, &current, context)?, "Planning with etcd_inventory is deprecated: use quorum.etcd.etcd_plan")
        } else if has_passwords {
            (with_passwords(&old["passwords"], current, context)?, "The option passwords is deprecated: use secrets")
        } else {
            return inventory(current, context);
        };
        Ok(outcome
            .with("deprecations", json!([{ "msg": advice, "version": "2.0.0", "collection_name": "quorum.etcd" }])))
    }
}

/// Both tables in one, whose length is `N`.
const fn joined<T: Copy, const N: usize>(first: &[T], second: &[T]) -> [T; N] {
    let mut all = [first[0]; N];
    let (front, back) = all.split_at_mut(first.len());
    front.copy_from_slice(first);
    back.copy_from_slice(second);
    all
}

fn call<M: Module>(mut options: Object, context: &Context) -> Result<Outcome, Failure> {
    options.insert("_ansible_check_mode".into(), context.check_mode.into());
    options.insert("_ansible_strategy".into(), context.strategy.clone().into());
    Entry::of::<M>().run(options)
}

/// Reads the inventory, and adds the former names of results. The roles, which always pass secrets, need none of them.
fn inventory(options: Object, context: &Context) -> Result<Outcome, Failure> {
    let has_secrets = options.get("secrets").is_some_and(|secrets| fields(secrets).next().is_some());
    let outcome = call::<EtcdInventory>(options, context)?;
    Ok(if has_secrets { outcome } else { with_former_names(outcome) })
}

/// Reads the inventory once with each password as that of all hosts, because it is not known whose it is.
fn with_passwords(passwords: &Value, mut options: Object, context: &Context) -> Result<Outcome, Failure> {
    let hosts = options.get("hosts").cloned().unwrap_or_default();
    let mut outcome = Outcome::new(false);
    for password in passwords.as_array().into_iter().flatten() {
        let digits = base16ct::lower::encode_string(password.to_string().as_bytes());
        options.insert("secrets".into(), each(&hosts, |_| json!({ "etcd_root_password": digits })));
        outcome = call::<EtcdInventory>(options.clone(), context)?;
    }
    Ok(with_former_names(outcome))
}

fn with_former_names(mut outcome: Outcome) -> Outcome {
    let mut values = Value::Object(std::mem::take(&mut outcome.values));
    values["steps"]["makes_anew"] = values["steps"]["creates"].clone();
    let clusters = values["clusters"].clone();
    for (name, cluster) in fields(&clusters) {
        // Without a token of the user's, it is the cluster's name.
        let token = cluster["token"].as_str().unwrap_or(name);
        values["clusters"][name]["token"] = token.into();
        for host in cluster["hosts"].as_array().into_iter().flatten().filter_map(Value::as_str) {
            let host = &mut values["hosts"][host];
            host["config"] = IDENTITY.iter().map(|key| (*key, host["configuration"]["config"][key].clone())).collect();
            host["config"]["initial-cluster-token"] = token.into();
            host["ca_dir"] = host["certificate"]["ca_dir"].clone();
            host["ca_certificate"] =
                host["certificate"]["ca_certificate"].as_str().filter(|pem| !pem.is_empty()).into();
        }
    }
    Outcome { values: object(values), ..outcome }
}

/// Calls the planner in the state that the combination of options stands for.
fn plan(old: &Value, current: &Object, context: &Context) -> Result<Outcome, Failure> {
    let planner = Planner { old, context };
    let has = |name: &str| old[name].is_object();
    if has("restored") && has("foretold") {
        planner.restore_ready()
    } else if !has("observed") {
        planner.restart()
    } else if has("removal") {
        planner.remove()
    } else if has("restore") {
        planner.restore()
    } else if has("restored") {
        planner.run("restored", json!({ "restore": old["restored"] }))
    } else if has("recovery") {
        planner.recover()
    } else {
        planner.start(current)
    }
}

/// A call with the deprecated options.
struct Planner<'a> {
    old: &'a Value,
    context: &'a Context,
}

impl Planner<'_> {
    fn run(&self, state: &str, more: Value) -> Result<Outcome, Failure> {
        let mut options = object(json!({
            "state": state,
            "clusters": self.old["clusters"],
            "observed": registered(&self.old["observed"]),
            "outside": registered(&self.old["outside"]),
        }));
        options.extend(object(more));
        call::<EtcdPlan>(options, self.context)
    }

    fn start(&self, current: &Object) -> Result<Outcome, Failure> {
        let tags = |name: &str| -> Vec<String> {
            current.get(name).and_then(|tags| serde_json::from_value(tags.clone()).ok()).unwrap_or_default()
        };
        let steps = etcd_desired::select(&tags("run_tags"), &tags("skip_tags"));
        let mut outcome = self.run("start", json!({ "steps": steps, "starts": self.old["starts"] }))?;
        let hosts = outcome.values.shift_remove("hosts");
        Ok(outcome.with("situations", hosts))
    }

    fn restart(&self) -> Result<Outcome, Failure> {
        let restart = |result: &Value| json!({ "restart_needed": result["restart_needed"], "is_leader": result["is_leader"] == true });
        self.run("restart", json!({ "restarts": each(&self.old["restarts"], restart) }))
    }

    fn remove(&self) -> Result<Outcome, Failure> {
        let mut request = self.old["removal"].clone();
        let mut steps = object(json!(etcd_desired::select(&["all".into()], &[])));
        steps.extend(object(request["steps"].take()));
        request["steps"] = steps.into();
        let mut outcome = self.run("remove", request)?;
        let removal = std::mem::take(&mut outcome.values);
        Ok(outcome.with("removal", removal))
    }

    fn restore(&self) -> Result<Outcome, Failure> {
        let request = &self.old["restore"];
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        let (snapshot, why) = (&request["snapshot"], &request["unverified"]);
        let options = json!({
            "hosts": request["hosts"],
            "rollback": request["rollback"],
            "recovers": request["recovers"],
            "time": request["time"],
            "bump": request["bump"],
            "snapshot": snapshot["path"],
            "file": { "host": text(&why["host"]), "path": text(&snapshot["path"]) },
            "verified": {
                "snapshot": snapshot,
                "msg": text(&why["msg"]),
                "error": { "kind": why["kind"].as_str().filter(|kind| !kind.is_empty()) },
                "trouble": text(&why["trouble"]),
            },
            // It only becomes part of a path in the result.
            "fetch_dir": std::env::temp_dir(),
        });
        self.run("restore", options)
    }

    fn restore_ready(&self) -> Result<Outcome, Failure> {
        let predicted = each(&self.old["foretold"], |restored| json!({ "restored": restored }));
        let outcome = self.run("restore_ready", json!({ "restore": self.old["restored"], "predicted": predicted }))?;
        match outcome.values.get("restore").and_then(|restore| restore["refused"].as_str()) {
            None | Some("") => Ok(outcome),
            Some(refused) => {
                Err(refused!(RestoreHostNotReady; "{refused}").with("refusals", outcome.values.get("refusals")))
            }
        }
    }

    fn recover(&self) -> Result<Outcome, Failure> {
        let request = &self.old["recovery"];
        let mut observed = object(each(&request["failed"], |msg| json!({ "failed": true, "msg": msg })));
        observed.extend(object(registered(&self.old["observed"])));
        let all: Vec<&Value> =
            fields(&self.old["clusters"]).filter_map(|(_, cluster)| cluster["hosts"].as_array()).flatten().collect();
        let results: Vec<Value> = fields(&request["hashes"])
            .map(|(name, hashes)| json!({ "item": { "cluster": name, "host": "" }, "etcd": { "cluster": { "hashes": hashes } } }))
            .collect();
        let started = each(&request["tried"], |tried| {
            let mut result = object(json!({ "failed": true }));
            result.extend(object(tried.clone()));
            result.into()
        });
        let tried: Vec<_> = fields(&request["tried"]).map(|(host, _)| host).collect();
        let is_last = request["last"] == true;
        let previous = (is_last || request["again"] == true).then(
            || json!({ "passes": if is_last { TOO_MANY_PASSES } else { 0 }, "tried": {}, "compare": [], "join": [], "start": tried }),
        );
        let options = json!({
            "observed": observed,
            "hosts": request.get("hosts").filter(|hosts| !hosts.is_null()).unwrap_or(&json!(all)),
            "from": request["from"],
            "snapshot": request["snapshot"],
            "started": started,
            "compared": { "localhost": { "results": results } },
            "recovery": previous,
        });
        let mut outcome = self.run("recover", options)?;
        let mut recovery = outcome.values.shift_remove("recovery").unwrap_or_default();
        let items = |list: &Value| list.as_array().cloned().unwrap_or_default().into_iter();
        let name = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        recovery["compare"] =
            items(&recovery["compare"]).map(|at| (name(&at["cluster"]), at["host"].clone())).collect();
        recovery["stop"] = items(&recovery["stop"]).map(|host| (name(&host), json!({ "kill": false }))).collect();
        Ok(outcome.with("recovery", recovery))
    }
}

/// The facts of hosts as the results that a task registered there.
fn registered(facts: &Value) -> Value {
    each(facts, |facts| json!({ "etcd": facts }))
}

/// The mapping with each value converted; an empty one for any other value.
fn each(mapping: &Value, convert: impl Fn(&Value) -> Value) -> Value {
    fields(mapping).map(|(name, value)| (name.clone(), convert(value))).collect()
}

fn fields(mapping: &Value) -> impl Iterator<Item = (&String, &Value)> {
    mapping.as_object().into_iter().flatten()
}

fn object(value: Value) -> Object {
    if let Value::Object(object) = value { object } else { Object::new() }
}
