//! The order in which a run's inventory is read, checked and turned into the desired state.

use crate::archive::Archive;
use crate::host::{self, Host};
use crate::identity::{self, Authorities, Inventory, Unresolved};
use crate::namesakes::Claims;
use crate::places::{Files, Places};
use crate::report::InventoryReport;
use crate::root_password::{RootPasswords, Search};
use crate::secrets::Secrets;
use crate::unreadable::{self, Unreadable};
use crate::{InventoryRequest, VariableSchema, accounts, consumers, ignored, ineffective, kubernetes, monitoring};
use crate::{parsing, pigsty, play, relative, removal, rotation, steps};
use etcd_errors::{Failure, Findings, Progress};
use etcd_facts::{Cluster, Context, File, NamedLocation, Object, Outcome, Steps};
use etcd_variables::{Read, named};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;
use std::path::Path;

type Clusters = BTreeMap<String, Cluster>;

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(mut params: InventoryRequest, schema: VariableSchema, context: &Context) -> Result<Outcome, Failure> {
    let mut findings = Findings::new(if params.round > 0 { Progress::LaterRound } else { Progress::Unchanged });
    findings.problems.extend(play::strategy(&context.strategy));
    let unloaded = params.check_input(context.check_mode, &mut findings);
    findings.report()?;

    let mut secrets = Secrets::read(&params.secrets)?;
    secrets.override_with(&Secrets::read(&params.play_secrets)?);
    let given = GivenHosts::take(&mut params, &mut findings);
    if params.gathers && given.unreadable.iter().chain(&secrets.unreadable).any(Unreadable::may_need_facts) {
        // A variable of one host may use the facts of the others.
        let hosts = given.variables.into_keys().collect();
        return Ok(asking(&Unresolved { hosts, facts: true, ..Unresolved::default() }, &params));
    }

    let run = InventoryRun::read(&params, given, secrets, schema, &mut findings);
    let answers = params.host_passwords.as_ref();
    let search = Search::new(&run.inventory, &run.secrets, run.steps, run.run_dir(), answers, params.has_members)?;
    if let Some(unresolved) = run.inventory.unresolved(search.unasked_hosts()).filter(|_| params.resolves) {
        return Ok(asking(&unresolved, &params));
    }

    let mut clusters = run.clusters(&mut findings);
    let passwords = search.finish(&mut findings)?;
    for cluster in clusters.values_mut() {
        passwords.describe(cluster);
        cluster.unloaded.clone_from(&unloaded);
        run.summarize(cluster, &mut findings);
    }
    run.desired_state(&clusters, &passwords, context, findings)
}

/// The result with which the role asks the hosts, and then calls the module again.
///
/// It replaces the result of an earlier call, and so repeats that call's hosts and clusters: up to 2.18, ansible-core renders all
/// `module_defaults` around a task, also for the tasks that ask.
fn asking(unresolved: &Unresolved, params: &InventoryRequest) -> Outcome {
    let mut values = json!({ "unresolved": unresolved });
    if let (Some(hosts), Some(clusters)) = (&params.earlier_hosts, &params.earlier_clusters) {
        values["hosts"] = json!(hosts);
        values["clusters"] = json!(clusters);
    }
    Outcome::of(false, values).untyped()
}

/// The hosts' variables before they are parsed.
struct GivenHosts {
    /// Those that were rendered, by host.
    variables: BTreeMap<String, Object>,
    unreadable: Vec<Unreadable>,
    in_tasks: BTreeMap<String, Object>,
    pigsty_hosts: BTreeSet<String>,
    play_host: Option<String>,
}

impl GivenHosts {
    fn take(params: &mut InventoryRequest, findings: &mut Findings) -> Self {
        let mut variables = take(&mut params.hosts);
        let play_host = params.host.clone().or_else(|| params.play_hosts.first().cloned());
        let pigsty_hosts = pigsty::take_marks(&mut variables);
        findings.warnings.extend(pigsty::adopt(&mut variables, &mut params.play, play_host.as_ref()));
        let in_tasks = parsing::in_tasks(&variables, take(&mut params.each));

        let unreadable = variables.iter_mut().flat_map(|(host, own)| unreadable::take(host, own));
        // Only tasks use the others, and they know more variables than the inventory.
        let is_needed = |one: &Unreadable| named(&one.name).is_none_or(|variable| variable.read != Read::Role);
        let unreadable = unreadable.filter(is_needed).collect();
        Self { variables, unreadable, in_tasks, pigsty_hosts, play_host }
    }
}

/// A run with its parsed inventory.
struct InventoryRun<'a> {
    params: &'a InventoryRequest,
    schema: VariableSchema,
    inventory: Inventory,
    unreadable: Vec<Unreadable>,
    secrets: Secrets,
    places: Places,
    files: Files,
    steps: Steps,
    /// Whether the tags select the registration of targets, and not only the certificates of monitoring hosts.
    registers: bool,
}

impl<'a> InventoryRun<'a> {
    fn read(
        params: &'a InventoryRequest,
        given: GivenHosts,
        secrets: Secrets,
        schema: VariableSchema,
        findings: &mut Findings,
    ) -> Self {
        let mut steps = steps::select(&params.selecting_tags(), &params.skip_tags);
        let registers = steps.register;
        // Monitoring hosts have certificates too.
        steps.register |= steps.certify && !params.skip_tags.iter().any(|tag| steps::REGISTER.contains(&tag.as_str()));

        let current = params.current_dir.clone().filter(|dir| dir.is_absolute());
        let current = current.or_else(|| std::env::current_dir().ok()).unwrap_or_default();
        let (playbook_dir, sources) = (params.playbook_dir.clone(), params.inventory_sources.clone());
        let places = Places::new(params.inventory_dir.clone(), current.clone(), playbook_dir, sources);
        let bases = relative::Bases { current, inventory: places.dir.clone() };

        let GivenHosts { variables, unreadable, in_tasks, pigsty_hosts, play_host } = given;
        let parsing::Parsed { hosts, play, corrections } =
            parsing::Parsed::of(&variables, &params.play, play_host.as_ref(), &params.role, &bases, findings);
        let files = places.files();
        findings.warnings.extend(places.advice());

        let inventory = Inventory {
            groups: params.groups.clone(),
            pigsty_hosts,
            authorities: Authorities::read(&hosts, &bases.path(params.pki_dir.as_deref().unwrap_or(&files.pki))),
            unreadable: unreadable.iter().map(|one| (one.host.clone(), one.name.clone())).collect(),
            hosts,
            play_host,
            play_hosts: params.play_hosts.clone(),
            pattern_hosts: params.input.hosts.clone(),
            play,
            corrections,
            in_tasks,
            targets_dir: params.targets_dir.clone(),
            role: params.role.clone(),
            configures: params.configures,
            certifies: params.configures && steps.certify,
            exports_metrics: params.role == "etcd_monitor"
                && steps::expanded(params.selecting_tags(), &params.skip_tags).iter().any(|tag| tag == "etcd_metrics"),
            removes: params.removes,
            repairs: params.repairs,
            resolved: params.resolved.clone(),
            plain_peers: params.plain_peers.clone(),
        };
        Self { params, schema, inventory, unreadable, secrets, places, files, steps, registers }
    }

    /// Ansible's directory for this run, if the caller is a role.
    fn run_dir(&self) -> Option<&'a Path> {
        self.params.run_dir.as_deref().filter(|_| self.params.resolves)
    }

    /// Whether the run removes the member of this host.
    fn is_leaving(&self, host: &str) -> bool {
        let removes_hosts = self.params.removes && self.params.removed_members.is_none();
        removes_hosts && self.inventory.play_hosts.iter().any(|other| other == host)
    }

    /// The clusters with their members, users and roles.
    fn clusters(&self, findings: &mut Findings) -> Clusters {
        let Self { params, inventory, secrets, .. } = self;
        findings.problems.extend(steps::mixed(&params.run_tags));
        findings.problems.extend(unreadable::problems(self.unreadable.iter().chain(&secrets.unreadable)));
        findings.warnings.extend(ineffective::unknown(&params.named));
        findings.warnings.extend(secrets.warnings());

        let mut clusters = identity::clusters(inventory, findings);
        let (mut logins, roles) = (secrets.problems(), inventory.of_play("etcd_roles"));
        logins.extend(accounts::check(&mut clusters, &inventory.hosts, roles, secrets, self.schema));
        findings.refuse_if(params.configures, logins);
        clusters
    }

    /// Notes in a cluster what the planner needs to know besides its members.
    fn summarize(&self, cluster: &mut Cluster, findings: &mut Findings) {
        let Self { inventory, secrets, .. } = self;
        accounts::summarize(cluster, secrets);
        cluster.rotates = self.steps.rotate;
        consumers::summarize(cluster, secrets, self.schema, &inventory.groups);
        cluster.kubernetes.workers = kubernetes::workers(inventory, cluster, findings);
        let of_prometheus = self.files.monitoring.join("certificates/prometheus").join(&cluster.name);
        cluster.has_local_certificates |= of_prometheus.exists();

        let is_monitored = inventory.groups.get("infra").is_some_and(|hosts| !hosts.is_empty());
        findings.warnings.extend(identity::security::gateway_warning(cluster).filter(|_| inventory.configures));
        findings.warnings.extend(ineffective::overridden(cluster, &inventory.hosts, is_monitored));
    }

    /// Where `etcd_snapshot` and `etcd_usage_since` are.
    fn named_files(&self, findings: &mut Findings) -> [Option<NamedLocation>; 2] {
        let named = [(&self.params.file, "etcd_snapshot"), (&self.params.earlier_file, "etcd_usage_since")];
        named.map(|(file, variable)| {
            file.as_ref()?.location(variable).map_err(|problem| findings.problems.push(problem)).ok()
        })
    }

    /// What belongs on each host, on the hosts of applications, and on monitoring servers. Without problems, it also writes the
    /// controller's notes.
    fn desired_state(
        &self,
        clusters: &Clusters,
        passwords: &RootPasswords,
        context: &Context,
        mut findings: Findings,
    ) -> Result<Outcome, Failure> {
        let Self { params, inventory, secrets, files, .. } = self;
        let (mut steps, schema, is_leaving) = (self.steps, self.schema, |host: &str| self.is_leaving(host));
        findings.problems.extend(steps.rotate.then(|| rotation::refusals(inventory, clusters)).into_iter().flatten());
        let claims = Claims::of(inventory, clusters, &self.places.sources);
        claims.check(&mut findings);
        let [file, earlier_file] = self.named_files(&mut findings);
        findings.report()?;

        let hosts = host::hosts(inventory, clusters, passwords, &files.releases, steps, &mut findings);
        let names: Vec<Value> = hosts.values().map(Host::names).collect();
        let shown = json!([clusters, names, inventory.named(), file, earlier_file, files]).to_string();
        findings.problems.extend(secrets.common(&inventory.play_hosts, &shown));
        if params.removes && !params.run_tags.iter().any(|tag| tag == "etcd_purge") {
            findings.problems.extend(removal::safeguard(inventory));
        }
        findings.report()?;

        let consumers = consumers::of(clusters, &hosts, &inventory.groups, secrets, schema, is_leaving, &mut findings);
        let sets_up = params.role == monitoring::ROLE;
        let mut monitors = monitoring::hosts(inventory, sets_up, &files.monitoring);
        steps.register &= !monitors.is_empty();
        let monitoring = (sets_up || !monitors.is_empty() && (params.configures || params.role == "etcd_status"))
            .then(|| monitoring::of(inventory, clusters, &hosts, sets_up, self.registers, &mut findings));
        monitors.retain(|_| monitoring.is_some() && (steps.register || !params.configures));
        findings.report()?;

        if self.run_dir().is_some() && !context.check_mode {
            let (monitors, run_tags) = (&monitors, &params.run_tags);
            let controller = ignored::Controller { inventory, secrets, schema, files, monitors, run_tags, steps };
            findings.warnings.extend(controller.keep_out_of_git());
            passwords.note_hosts();
            claims.update(is_leaving);
        }

        let report = InventoryReport {
            resolved: params.resolved.clone(),
            removal: params.removes.then(|| removal::Scope::of(inventory, clusters)),
            missing_authorities: inventory.authorities.missing(),
            claims: claims.of_missing_authorities(),
            clusters,
            releases: releases(&hosts),
            targets: scrape_targets(clusters, &hosts),
            hosts,
            file,
            earlier_file,
            files,
            password_files: [File { create: Some(false), ..identity::password() }],
            monitoring,
            monitors,
            tags: steps::expanded(params.selecting_tags(), &params.skip_tags),
            consumers,
            steps,
        };
        // The report borrows from the inventory, so it cannot leave this function as it is.
        Ok(Outcome { warnings: findings.warnings, ..Outcome::of(false, report) }.untyped())
    }
}

/// The releases of etcd whose archives the hosts can get.
fn releases(hosts: &BTreeMap<&str, Host<'_>>) -> BTreeSet<String> {
    let archives = hosts.values().filter_map(|host| host.archive.as_ref());
    archives.flat_map(Archive::releases).map(|version| version.to_string()).collect()
}

fn scrape_targets(clusters: &Clusters, hosts: &BTreeMap<&str, Host<'_>>) -> Vec<File> {
    let members = clusters.values().flat_map(|cluster| &cluster.hosts).filter_map(|host| hosts.get(host.as_str()));
    members.map(|host| host.desired.target.file()).collect()
}
