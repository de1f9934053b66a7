//! Turns hosts and variables into clusters of named members with URLs.

/// The addresses of a member.
mod addresses;
/// The certificate authorities.
mod authority;
/// The configuration and certificate of a member.
mod configuration;
/// The desired state of a host.
pub(crate) mod desired;
/// Checks across the hosts of a cluster.
mod group;
/// The jobs of a host.
mod jobs;
/// One member, from its host's variables.
mod member;
/// The addresses of host names.
mod resolution;
/// TLS and authentication.
pub(crate) mod security;

pub(crate) use authority::{Authorities, is_deleted_after_job};
pub(crate) use configuration::password;
pub(crate) use resolution::{Resolved, Unresolved};

use crate::parsing::is_set_by_play;
use crate::variables;
use etcd_errors::Findings;
use etcd_facts::{Cluster, Member, Object};
use etcd_variables::{Read, named, text, text_or_default};
use itertools::Itertools;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::LazyLock;

static NO_VARIABLES: LazyLock<Object> = LazyLock::new(Object::new);

/// The parts of the inventory that concern the run.
#[derive(Debug, Default)]
pub(crate) struct Inventory {
    /// The hosts of each group.
    pub(crate) groups: BTreeMap<String, Vec<String>>,
    /// Each host's variables.
    pub(crate) hosts: BTreeMap<String, Object>,
    /// The hosts of this run.
    pub(crate) play_hosts: Vec<String>,
    /// The hosts of the play without `--limit`, if they are not those of the group `etcd`.
    pub(crate) pattern_hosts: Vec<String>,
    /// The host whose variables `play` has.
    pub(crate) play_host: Option<String>,
    /// The variables as a task of the play sees them on `play_host`.
    pub(crate) play: Object,
    /// For each host, the values that tasks use instead of its variables.
    pub(crate) corrections: BTreeMap<String, Object>,
    /// For each host, its unparsed variables with those that the play sets for its jobs.
    pub(crate) in_tasks: BTreeMap<String, Object>,
    /// The directory of scrape targets.
    pub(crate) targets_dir: PathBuf,
    /// The role that runs.
    pub(crate) role: String,
    /// The certificate authorities of these hosts.
    pub(crate) authorities: Authorities,
    /// Whether the run configures members, and so writes the collection's files first.
    pub(crate) configures: bool,
    /// Whether the run issues certificates, so that problems of the authorities are errors.
    pub(crate) certifies: bool,
    /// Whether the run sets up the metrics of the members, although the inventory does not ask for them.
    pub(crate) exports_metrics: bool,
    /// Whether it removes members, so that the inventory has more than the cluster will.
    pub(crate) removes: bool,
    /// Whether a recovery runs role `etcd`, to recreate a member.
    pub(crate) repairs: bool,
    /// The hosts with variables of Pigsty.
    pub(crate) pigsty_hosts: BTreeSet<String>,
    /// The hosts and variables that could not be rendered.
    pub(crate) unreadable: BTreeSet<(String, String)>,
    /// What the hosts know about host names.
    pub(crate) resolved: Option<Resolved>,
    /// The hosts whose members keep a peer URL with http in this round of a move to TLS.
    pub(crate) plain_peers: Vec<String>,
}

impl Inventory {
    /// The variables of a host; none if it is unknown.
    pub(crate) fn variables(&self, host: &str) -> &Object {
        self.hosts.get(host).unwrap_or(&NO_VARIABLES)
    }

    /// The variables of a host's jobs, as a task of the play sees them.
    fn variables_in_tasks(&self, host: &str) -> &Object {
        self.in_tasks.get(host).unwrap_or(&NO_VARIABLES)
    }

    /// The names of the clusters that the run's hosts belong to.
    fn cluster_names(&self) -> BTreeSet<String> {
        self.play_hosts.iter().map(|host| cluster_of(self, host)).collect()
    }

    /// The run's clusters with all their hosts, except those whose group is refused.
    pub(crate) fn cluster_hosts(&self) -> impl Iterator<Item = (String, Vec<String>)> {
        self.cluster_names().into_iter().filter_map(|name| group::hosts(self, &name).ok().map(|hosts| (name, hosts)))
    }

    /// Whether all these hosts ask for authentication.
    pub(crate) fn authenticates(&self, hosts: &[String]) -> bool {
        hosts.iter().filter_map(|host| self.hosts.get(host)).all(|variables| security::read(variables).authentication)
    }

    /// What the hosts still have to be asked: host names, by all hosts of their clusters, and root's password, by `password_hosts`.
    pub(crate) fn unresolved(&self, password_hosts: Vec<String>) -> Option<Unresolved> {
        let mut wanted = Unresolved::default();
        for (_, hosts) in self.cluster_hosts() {
            let readable = hosts.iter().filter(|host| !self.is_unreadable(host, &["etcd_address", "ansible_host"]));
            let names: Vec<String> = readable.flat_map(|host| addresses::names(host, self.variables(host))).collect();
            wanted.hosts.extend(hosts.into_iter().filter(|_| !names.is_empty()));
            wanted.names.extend(names);
        }
        let lacks_names =
            !wanted.names.is_empty() && !self.resolved.as_ref().is_some_and(|resolved| resolved.covers(&wanted));

        wanted.password = !password_hosts.is_empty();
        wanted.hosts.extend(password_hosts);
        (lacks_names || wanted.password).then_some(wanted)
    }

    /// Whether the user runs role `etcd`.
    pub(crate) fn converges(&self) -> bool {
        self.configures && !self.removes && !self.repairs
    }

    /// The addresses or names at which Ansible reaches these hosts, sorted. Two inventories may use the same names for different machines.
    pub(crate) fn machines(&self, hosts: &[String]) -> Vec<String> {
        let machine = |host: &String| text(self.variables(host), "ansible_host").unwrap_or(host.clone());
        hosts.iter().map(machine).sorted().collect()
    }

    /// The variables from which names, paths and addresses are derived.
    pub(crate) fn named(&self) -> Vec<&Value> {
        let lists = ["etcd_packages", "etcd_roles"];
        let variables = self.hosts.values().flatten();
        let of_a_role = |name: &str| named(name).is_some_and(|variable| variable.read == Read::Role);
        let used = variables.filter(|(name, _)| !lists.contains(&name.as_str()) && !of_a_role(name));
        used.map(|(_, value)| value).collect()
    }

    /// The value that the play gives a variable, if that is not the inventory's.
    pub(crate) fn of_play(&self, name: &str) -> Option<&Value> {
        let own = self.play_host.as_ref().and_then(|host| self.hosts.get(host)?.get(name));
        self.play.get(name).filter(|value| named(name).is_some_and(|variable| is_set_by_play(variable, value, own)))
    }

    fn is_unreadable(&self, host: &str, names: &[&str]) -> bool {
        names.iter().any(|name| self.unreadable.contains(&(host.to_owned(), (*name).to_owned())))
    }
}

/// Creates a cluster from its members.
fn cluster(name: String, token: Option<String>, mut members: Vec<Member>) -> Cluster {
    members.sort_by_cached_key(|member| (member.seq.is_none(), member.seq, member.name.clone()));
    let list = |of: fn(&Member) -> &String| members.iter().map(|member| of(member).clone()).collect();
    let initial_cluster = members.iter().map(|member| format!("{}={}", member.name, member.peer_url)).join(",");
    Cluster {
        name,
        token,
        initial_cluster,
        hosts: list(|member| &member.host),
        endpoints: list(|member| &member.client_url),
        names: BTreeMap::from_iter(members.iter().map(|member| (member.peer_url.clone(), member.name.clone()))),
        members,
        ..Cluster::default()
    }
}

/// The clusters that the run's hosts belong to, with all their members.
pub(crate) fn clusters(params: &Inventory, findings: &mut Findings) -> BTreeMap<String, Cluster> {
    let mut clusters = BTreeMap::new();
    for name in params.cluster_names() {
        let Ok(hosts) = &group::hosts(params, &name).map_err(|problem| findings.problems.push(problem)) else {
            continue;
        };
        findings.problems.extend(group::group_mismatches(params, &name, hosts));
        let known = || hosts.iter().filter_map(|host| Some((host, params.hosts.get(host)?)));
        findings.problems.extend(variables::invalid(known()));
        for (host, variables) in known() {
            findings.problems.extend(authority::name_problems(host, variables));
        }
        findings.problems.extend(group::differing_settings(params, &name, hosts));
        let members: Vec<Member> =
            hosts.iter().filter_map(|host| member::read(params, &name, hosts, host, findings)).collect();
        let token = hosts.iter().find_map(|host| member::token(params.variables(host)));
        let mut cluster =
            Cluster { ungrouped: !params.groups.contains_key(&name), ..cluster(name.clone(), token, members) };
        configuration::add_openings(params, &mut cluster);
        findings.problems.extend(group::duplicates(&cluster));
        // Hosts with a problem have no member, and would not be counted.
        if cluster.members.len() == hosts.len() {
            findings.warnings.extend(group::advice(params, &cluster));
        }
        clusters.insert(name, cluster);
    }
    findings.problems.extend(group::shared_addresses(&clusters));
    if params.certifies {
        findings.problems.extend(params.authorities.problems());
    }
    if let Some(host) = &params.play_host {
        findings.problems.extend(variables::play_only(&params.play, host, params.variables(host)));
    }
    clusters
}

fn cluster_of(params: &Inventory, host: &str) -> String {
    text_or_default(params.variables(host), "etcd_cluster")
}
