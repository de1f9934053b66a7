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
/// The order in which all of this is read and checked.
mod run;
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

use etcd_errors::{Findings, Refusal};
use etcd_facts::{Object, Unloaded};
use etcd_variables::flag;
pub use file::time_in;
pub use identity::security::try_certificates;
pub use run::run;
pub use schema::VariableSchema;
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::PathBuf;
pub use steps::select;
pub use trial::try_cluster;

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
    /// What an earlier call has returned as `hosts` and `clusters`.
    earlier_hosts: Option<Object>,
    earlier_clusters: Option<Object>,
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
