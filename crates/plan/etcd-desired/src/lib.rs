//! Turns the inventory into clusters of named members.
//!
//! It runs on the controller, once for all hosts. There it reads only the certificate authorities, and which release
//! archives exist. One message reports all problems of all hosts.
//!
//! It is responsible for what belongs on each host, and must not connect to anything.

/// Users and roles.
mod accounts;
/// The release archive of a host.
mod archive;
/// The applications that use the clusters.
mod consumers;
/// The location of a snapshot.
mod file;
/// The result for each host.
mod host;
/// Turns hosts and variables into clusters of named members with URLs.
mod identity;
/// The directories that stay out of git.
mod ignored;
/// Settings without an effect.
mod ineffective;
/// Tags and variables that the run would ignore.
mod input;
/// The hosts that run Kubernetes.
mod kubernetes;
/// What monitoring needs.
mod monitoring;
/// Clusters of several inventories with one name.
mod namesakes;
/// The values of variables in their plain form.
mod parsing;
/// Variables of Pigsty.
mod pigsty;
/// The controller's directories for certificate authorities, snapshots and release archives.
mod places;
/// The strategy of the play.
mod play;
/// Relative paths on the controller.
mod relative;
/// The clusters and hosts of a run that removes members.
mod removal;
/// The desired state of a run.
mod report;
/// Root's password, if the inventory sets none.
mod root_password;
/// What a rotation of the CA needs of the inventory.
mod rotation;
/// The checks of variables that have the format of a module's options.
mod schema;
/// The passwords.
mod secrets;
/// The parts of the roles that the tags select.
mod steps;
/// The checks of an inventory that is about to be written.
mod trial;
/// Variables that could not be rendered.
mod unreadable;
/// Checks of a host's variables.
mod variables;

use archive::Archive;
use etcd_errors::{Failure, Findings, Progress, Refusal};
use etcd_facts::{Context, File, Object, Outcome, Unloaded};
use etcd_variables::{Read, flag, named};
pub use file::time_in;
pub use identity::security::try_certificates;
use identity::{Authorities, Inventory, Unresolved};
use report::InventoryReport;
pub use schema::VariableSchema;
use secrets::Secrets;
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
pub use steps::select;
pub use trial::try_cluster;
use unreadable::Unreadable;

/// The options.
#[derive(Debug, Deserialize)]
pub struct InventoryRequest {
    /// The hosts of each group of the inventory.
    groups: BTreeMap<String, Vec<String>>,
    /// Each host's variables.
    hosts: BTreeMap<String, Object>,
    /// The hosts of this run.
    play_hosts: Vec<String>,
    /// The host that runs the task, the first one if not set.
    host: Option<String>,
    /// The variables that locate a member, as a task of the play sees them on that host.
    play: Object,
    /// The variables of jobs that a task of the play sees with another value, by host.
    each: BTreeMap<String, Object>,
    /// Each host's variables with passwords in them, as JSON in hexadecimal.
    secrets: BTreeMap<String, Value>,
    /// The variables with passwords of one host, as a task of the play sees them.
    play_secrets: BTreeMap<String, Value>,
    /// The role that runs.
    role: String,
    /// The names of all variables of the run's hosts that begin with `etcd_`.
    named: Vec<String>,
    input: input::Input,
    /// Whether the run configures members.
    configures: bool,
    /// The directory of the authorities for hosts whose variables set none.
    pki_dir: Option<PathBuf>,
    /// The directory of the inventory's file.
    inventory_dir: Option<PathBuf>,
    /// The directory in which the playbook was started.
    current_dir: Option<PathBuf>,
    playbook_dir: PathBuf,
    /// The values of `-i`.
    inventory_sources: Vec<String>,
    /// The directory of scrape targets on the monitoring hosts.
    targets_dir: PathBuf,
    /// The run's `--tags` and `--skip-tags`.
    run_tags: Vec<String>,
    skip_tags: Vec<String>,
    /// The tags that select the steps instead, for a role that includes another one.
    only_tags: Option<Vec<String>>,
    /// Whether these select a task of the role that has no tags of its own.
    selected: Option<bool>,
    /// Whether the run removes members.
    removes: bool,
    /// The members that it removes instead of those of its hosts.
    removed_members: Option<Value>,
    /// The snapshot file, as the user specifies it.
    file: Option<file::Named>,
    earlier_file: Option<file::Named>,
    /// Whether the caller can have the hosts resolve names, and what they have answered.
    resolves: bool,
    resolved: Option<identity::Resolved>,
    /// What the hosts have answered when asked for root's password, as JSON.
    host_passwords: Option<secrecy::SecretString>,
    /// Ansible's private directory for this run.
    run_dir: Option<PathBuf>,
    /// Whether a recovery runs role `etcd`.
    repairs: bool,
    /// Whether the plan has found hosts in use, in a cluster that seemed to be new.
    has_members: bool,
    /// Whether the caller would gather the facts that variables need.
    gathers: bool,
    /// The hosts whose members keep a peer URL with http for now.
    plain_peers: Vec<String>,
    /// How many rounds the run has had.
    round: usize,
}

impl InventoryRequest {
    /// The tags that select the steps.
    fn selecting_tags(&self) -> Vec<String> {
        // Role `etcd` passes its tag `etcd_clean` on to a removal, which must not select the other steps of that role.
        let selected = self.selected.filter(|selected| !(self.removes && *selected));
        let mut tags = self.only_tags.clone().unwrap_or_else(|| steps::effective(&self.run_tags, selected));
        // In a removal of its own, no task has those tags.
        tags.retain(|tag| !(self.removes && selected.is_some() && steps::CLEAN.contains(&tag.as_str())));
        tags
    }

    /// Checks what the run would ignore. Returns the unloaded variables that only matter if role `etcd` plans a change.
    fn check_input(&self, check_mode: bool, findings: &mut Findings) -> Vec<Unloaded> {
        let role = match self.role.as_str() {
            _ if self.removes => "etcd_remove",
            "etcd" if !self.configures => "etcd_consumers",
            role => role,
        };
        let cleans = steps::select(&self.run_tags, &[]).clean
            || self.hosts.values().any(|variables| flag(variables, "etcd_clean") == Some(true));
        let run = input::Run { role, tags: &self.run_tags, cleans, check_mode };
        let mut typed = self.run_tags.clone();
        typed.retain(|tag| !self.input.inherited_tags.contains(tag));
        findings.warnings.extend(steps::mistyped(&typed, &self.skip_tags));
        findings.warnings.extend(self.input.ignored(run));
        findings.problems.extend(self.input.mistyped(run));
        self.input.check_lost(run, findings);

        let (bypassed, others) = self.input.unloaded(run);
        findings.refuse_if(false, others.iter().map(Refusal::from));
        findings.refuse_if(role != "etcd", bypassed.iter().map(Refusal::from));
        bypassed
    }
}

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(mut params: InventoryRequest, schema: VariableSchema, context: &Context) -> Result<Outcome, Failure> {
    let mut findings = Findings::new(if params.round > 0 { Progress::LaterRound } else { Progress::Unchanged });
    findings.problems.extend(play::strategy(&context.strategy));
    let unloaded = params.check_input(context.check_mode, &mut findings);
    findings.report()?;
    let monitored = params.groups.get("infra").is_some_and(|hosts| !hosts.is_empty());
    let tags = params.selecting_tags();
    let mut steps = steps::select(&tags, &params.skip_tags);
    let registers = steps.register;
    // Monitoring hosts have certificates too.
    steps.register |= steps.certify && !params.skip_tags.iter().any(|tag| steps::REGISTER.contains(&tag.as_str()));
    let mut secrets = Secrets::read(&params.secrets)?;
    secrets.override_with(&Secrets::read(&params.play_secrets)?);
    let play_host = params.host.or_else(|| params.play_hosts.first().cloned());
    let pigsty_hosts = pigsty::take_marks(&mut params.hosts);
    findings.warnings.extend(pigsty::adopt(&mut params.hosts, &mut params.play, play_host.as_ref()));
    let in_tasks = parsing::in_tasks(&params.hosts, params.each);
    let (given, unreadable) = rendered(params.hosts);
    if params.gathers && unreadable.iter().chain(&secrets.unreadable).any(Unreadable::may_need_facts) {
        // A variable of one host may use the facts of the others.
        let unresolved = Unresolved { hosts: given.into_keys().collect(), facts: true, ..Unresolved::default() };
        return Ok(Outcome::of(false, json!({ "unresolved": unresolved })).untyped());
    }

    let current = params.current_dir.filter(|dir| dir.is_absolute()).or_else(|| std::env::current_dir().ok());
    let current = current.unwrap_or_default();
    let places =
        places::Places::new(params.inventory_dir, current.clone(), params.playbook_dir, params.inventory_sources);
    let bases = relative::Bases { current, inventory: places.dir.clone() };
    let parsing::Parsed { hosts, play, corrections } =
        parsing::Parsed::of(&given, &params.play, play_host.as_ref(), &params.role, &bases, &mut findings);
    let files = places.files();
    findings.warnings.extend(places.advice());
    let inventory = Inventory {
        groups: params.groups,
        pigsty_hosts,
        authorities: Authorities::read(&hosts, &bases.path(params.pki_dir.as_deref().unwrap_or(&files.pki))),
        unreadable: unreadable.iter().map(|one| (one.host.clone(), one.name.clone())).collect(),
        hosts,
        play_host,
        play_hosts: params.play_hosts,
        pattern_hosts: params.input.hosts,
        play,
        corrections,
        in_tasks,
        targets_dir: params.targets_dir,
        role: params.role.clone(),
        configures: params.configures,
        certifies: params.configures && steps.certify,
        removes: params.removes,
        repairs: params.repairs,
        resolved: params.resolved.clone(),
        plain_peers: params.plain_peers,
    };
    let (run_dir, answers) = (params.run_dir.as_deref().filter(|_| params.resolves), params.host_passwords.as_ref());
    let search = root_password::Search::new(&inventory, &secrets, steps, run_dir, answers, params.has_members)?;
    if let Some(unresolved) = inventory.unresolved(search.unasked_hosts()).filter(|_| params.resolves) {
        return Ok(Outcome::of(false, json!({ "unresolved": unresolved })).untyped());
    }
    findings.problems.extend(steps::mixed(&params.run_tags));
    findings.problems.extend(unreadable::problems(unreadable.iter().chain(&secrets.unreadable)));
    findings.warnings.extend(ineffective::unknown(&params.named));
    findings.warnings.extend(secrets.warnings());
    let mut clusters = identity::clusters(&inventory, &mut findings);
    let mut logins = secrets.problems();
    logins.extend(accounts::check(&mut clusters, &inventory.hosts, inventory.of_play("etcd_roles"), &secrets, schema));
    findings.refuse_if(params.configures, logins);
    let passwords = search.finish(&mut findings)?;
    for cluster in clusters.values_mut() {
        passwords.describe(cluster);
        accounts::summarize(cluster, &secrets);
        cluster.rotates = steps.rotate;
        cluster.unloaded.clone_from(&unloaded);
        consumers::summarize(cluster, &secrets, schema, &inventory.groups);
        cluster.kubernetes.workers = kubernetes::workers(&inventory, cluster, &mut findings);
        cluster.has_local_certificates |= files.monitoring.join("certificates/prometheus").join(&cluster.name).exists();
        findings.warnings.extend(identity::security::gateway_warning(cluster).filter(|_| params.configures));
        findings.warnings.extend(ineffective::overridden(cluster, &inventory.hosts, monitored));
    }
    findings.problems.extend(steps.rotate.then(|| rotation::refusals(&inventory, &clusters)).into_iter().flatten());
    let claims = namesakes::Claims::of(&inventory, &clusters, &places.sources);
    claims.check(&mut findings);
    let [file, earlier_file] =
        [(&params.file, "etcd_snapshot"), (&params.earlier_file, "etcd_usage_since")].map(|(file, variable)| {
            file.as_ref()?.location(variable).map_err(|problem| findings.problems.push(problem)).ok()
        });
    findings.report()?;
    let hosts = host::hosts(&inventory, &clusters, &passwords, &files.releases, steps, &mut findings);
    let names: Vec<Value> = hosts.values().map(host::Host::names).collect();
    let shown = json!([clusters, names, inventory.named(), file, earlier_file, files]).to_string();
    findings.problems.extend(secrets.common(&inventory.play_hosts, &shown));
    if params.removes && !params.run_tags.iter().any(|tag| tag == "etcd_purge") {
        findings.problems.extend(removal::safeguard(&inventory));
    }
    findings.report()?;
    let removes_hosts = params.removes && params.removed_members.is_none();
    let leaving = |host: &str| removes_hosts && inventory.play_hosts.iter().any(|other| other == host);
    let consumers = consumers::of(&clusters, &hosts, &inventory.groups, &secrets, schema, leaving, &mut findings);
    let sets_up = params.role == monitoring::ROLE;
    let mut monitors = monitoring::hosts(&inventory, sets_up, &files.monitoring);
    steps.register &= !monitors.is_empty();
    let monitoring = (sets_up || !monitors.is_empty() && (params.configures || params.role == "etcd_status"))
        .then(|| monitoring::of(&inventory, &clusters, &hosts, sets_up, registers, &mut findings));
    monitors.retain(|_| monitoring.is_some() && (steps.register || !params.configures));
    findings.report()?;
    if run_dir.is_some() && !context.check_mode {
        let (inventory, secrets, run_tags) = (&inventory, &secrets, &params.run_tags);
        let controller =
            ignored::Controller { inventory, secrets, schema, files: &files, monitors: &monitors, run_tags, steps };
        findings.warnings.extend(controller.keep_out_of_git());
        passwords.note_hosts();
        claims.update(leaving);
    }
    let archives = hosts.values().filter_map(|host| host.archive.as_ref());
    let releases: BTreeSet<String> = archives.flat_map(Archive::releases).map(|version| version.to_string()).collect();
    let members = clusters.values().flat_map(|cluster| &cluster.hosts).filter_map(|host| hosts.get(host.as_str()));
    let targets: Vec<File> = members.map(|host| host.desired.target.file()).collect();
    let report = InventoryReport {
        resolved: params.resolved,
        removal: params.removes.then(|| removal::Scope::of(&inventory, &clusters)),
        missing_authorities: inventory.authorities.missing(),
        claims: claims.of_missing_authorities(),
        clusters: &clusters,
        hosts,
        releases,
        file,
        earlier_file,
        files: &files,
        targets,
        password_files: [File { create: Some(false), ..identity::password() }],
        monitoring,
        monitors,
        tags: steps::expanded(tags, &params.skip_tags),
        consumers,
        steps,
    };
    // The report borrows from the inventory, so it cannot leave this function as it is.
    Ok(Outcome { warnings: findings.warnings, ..Outcome::of(false, report) }.untyped())
}

/// Separates the variables that could not be rendered from the others.
fn rendered(mut hosts: BTreeMap<String, Object>) -> (BTreeMap<String, Object>, Vec<Unreadable>) {
    let unreadable = hosts.iter_mut().flat_map(|(host, variables)| unreadable::take(host, variables));
    // Only tasks use these, and they know more variables than the inventory.
    let is_needed = |one: &Unreadable| named(&one.name).is_none_or(|variable| variable.read != Read::Role);
    let unreadable = unreadable.filter(is_needed).collect();
    (hosts, unreadable)
}
