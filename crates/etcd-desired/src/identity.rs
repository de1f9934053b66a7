//! Turns hosts and variables into clusters of named members with URLs.

/// The addresses of a member.
mod addresses;
/// The certificate authorities.
mod authority;
/// The configuration and certificate of a member.
mod configuration;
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

pub(crate) use authority::Authorities;
pub(crate) use configuration::environment;
pub(crate) use member::urls;
pub(crate) use resolution::{Resolved, Unresolved};

use crate::archive::Archive;
use crate::parsing::is_set_by_play;
use crate::variables;
use ansible_protocol::Object;
use configuration::{Certificate, Configuration};
use etcd_advice::{Findings, Refusal};
use etcd_facts::{ClientCertificate, ClientFiles, Cluster, File, Force, JobRun, Jobs, Member, PASSWORD_FILE, Steps};
use etcd_variables::{Read, default_of, named, text, text_or_default, value_or_default};
use serde::Serialize;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::path::Path;

/// The parts of the inventory that concern the run.
#[derive(Debug, Default)]
pub(crate) struct Inventory {
    /// The hosts of each group.
    pub(crate) groups: BTreeMap<String, Vec<String>>,
    /// Each host's variables.
    pub(crate) hosts: BTreeMap<String, Object>,
    /// The hosts of this run.
    pub(crate) play_hosts: Vec<String>,
    /// The host whose variables `play` has.
    pub(crate) play_host: Option<String>,
    /// The same variables as a task of the play sees them on that host.
    pub(crate) play: Object,
    /// For each host, the values that tasks use instead of its variables.
    pub(crate) corrections: BTreeMap<String, Object>,
    /// For each host, its unparsed variables with those that the play sets for its jobs.
    pub(crate) in_tasks: BTreeMap<String, Object>,
    /// The role that runs.
    pub(crate) role: String,
    /// The certificate authorities of these hosts.
    pub(crate) authorities: Authorities,
    /// Whether the run issues certificates, so that problems of the authorities are errors.
    pub(crate) certifies: bool,
    /// Whether it removes members, so that the inventory has more than the cluster will.
    pub(crate) removes: bool,
    /// The hosts with the default root password.
    pub(crate) default_passwords: BTreeSet<String>,
    /// The hosts and variables that could not be rendered.
    pub(crate) unreadable: BTreeSet<(String, String)>,
    /// What the hosts know about host names.
    pub(crate) resolved: Option<Resolved>,
    /// The hosts whose members keep a peer URL with http in this round of a move to TLS.
    pub(crate) plain_peers: Vec<String>,
}

impl Inventory {
    /// The names of the clusters that the run's hosts belong to.
    fn cluster_names(&self) -> BTreeSet<String> {
        self.play_hosts.iter().map(|host| cluster_of(self, host)).collect()
    }

    /// The host names that are still to be resolved, by all hosts of their clusters.
    pub(crate) fn unresolved(&self) -> Option<Unresolved> {
        let mut wanted = Unresolved::default();
        for hosts in self.cluster_names().iter().filter_map(|name| group::hosts(self, name).ok()) {
            let readable = hosts.iter().filter(|host| !self.is_unreadable(host, &["etcd_address", "ansible_host"]));
            let names: Vec<String> = readable
                .flat_map(|host| addresses::names(host, self.hosts.get(host).unwrap_or(&Object::new())))
                .collect();
            wanted.hosts.extend(hosts.into_iter().filter(|_| !names.is_empty()));
            wanted.names.extend(names);
        }
        (!wanted.names.is_empty() && !self.resolved.as_ref().is_some_and(|resolved| resolved.covers(&wanted)))
            .then_some(wanted)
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
    let entries: Vec<String> = members.iter().map(|member| format!("{}={}", member.name, member.peer_url)).collect();
    Cluster {
        name,
        token,
        initial_cluster: entries.join(","),
        hosts: list(|member| &member.host),
        endpoints: list(|member| &member.client_url),
        names: BTreeMap::from_iter(members.iter().map(|member| (member.peer_url.clone(), member.name.clone()))),
        members,
        bootstrap_problems: Vec::new(),
        changes_password: false,
        has_consumers: false,
        has_local_certificates: false,
        consumer_prefixes: Vec::new(),
        has_users: false,
        ungrouped: false,
        rotates: false,
    }
}

/// The result for a host: its member, and the parts of its cluster that the playbook needs.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Host<'a> {
    name: &'a str,
    address: IpAddr,
    client_url: &'a str,
    peer_url: &'a str,
    /// The options of `etcd_conf` while it serves.
    configuration: Configuration,
    pub(crate) jobs: Jobs,
    /// The options of `etcd_cert`.
    pub(crate) certificate: Certificate<'a>,
    password_file: &'static str,
    data_dir: &'a str,
    wal_dir: String,
    /// Whether that is a separate `wal-dir`.
    has_wal_dir: bool,
    /// The refusals to override.
    forced: &'a [Force],
    /// The etcd executable.
    binary: Value,
    /// Whether to query the cluster at once if it has no data, because it then creates one. Other hosts need a certificate, or a free
    /// port, to query it.
    cluster_without_data: bool,
    /// The cluster's client URLs, the member's own first.
    endpoints: Vec<&'a str>,
    /// The files that list the members, in the format of `etcd_conf`.
    dependents: Vec<File>,
    /// All client and peer URLs of the cluster, the member's own first.
    probe: Vec<&'a str>,
    /// Whether the authority's key is encrypted with ansible-vault.
    ca_vaulted: bool,
    /// The release archive that `etcd_archive` names.
    pub(crate) archive: Option<Archive>,
    /// The names of those fields that are options of `etcd_info` in this run.
    inspection: Vec<&'static str>,
    /// The plain form of variables that are written in another one.
    parsed: Object,
    /// The maximum size of its database, in bytes.
    quota: i64,
    /// `etcd_config_extra`.
    config_extra: Value,
    /// The options of `etcd_cert` for each certificate that is copied from the user's files.
    copies: Vec<Value>,
    /// `ca_cert`, `client_cert` and `client_key`.
    #[serde(flatten)]
    files: ClientFiles,
    /// The certificate with which tasks connect once the member has the collection's files.
    client: ClientCertificate,
    /// The certificate whose facts `etcd_info` returns.
    cert_file: &'a str,
    /// Whether the inventory asks for authentication, and whether to check if the member has it all the same.
    authentication: bool,
    logins: bool,
    /// The client URL and the peer URL with the addresses that it listens on.
    listeners: Vec<&'a str>,
}

impl Host<'_> {
    /// Its values without the content of files, which has many words.
    pub(crate) fn names(&self) -> Value {
        let mut names = json!(self);
        names["configuration"]["files"].take();
        names["dependents"].take();
        names["jobs"].take();
        names["parsed"].take();
        names["copies"].take();
        names
    }

    /// Whether the client port serves only gRPC.
    pub(crate) fn lacks_gateway(&self) -> bool {
        let urls = &self.configuration.config["listen-client-http-urls"];
        urls.as_str().is_some_and(|urls| !urls.is_empty()) || urls.as_array().is_some_and(|urls| !urls.is_empty())
    }

    /// The same if no other listener serves its metrics to other hosts either.
    pub(crate) fn hides_metrics(&self, member: &Member) -> bool {
        let urls = self.configuration.config["listen-client-http-urls"].as_str().unwrap_or_default();
        self.lacks_gateway() && member.metrics_url == member.client_url && !urls.contains(&member.client_url)
    }

    /// Whether etcd logs users in by the common name of their certificate.
    pub(crate) fn reads_common_names(&self) -> bool {
        self.configuration.config["client-transport-security"]["client-cert-auth"] == true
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
        let token = hosts.iter().find_map(|host| member::token(params.hosts.get(host)?));
        let mut cluster =
            Cluster { ungrouped: !params.groups.contains_key(&name), ..cluster(name.clone(), token, members) };
        configuration::add_openings(&params.hosts, &mut cluster);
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
    findings.problems.extend(play_only(params));
    clusters
}

/// Variables that have another value in the play.
fn play_only(params: &Inventory) -> Vec<Refusal> {
    let Some(host) = &params.play_host else { return Vec::new() };
    let empty = Object::new();
    variables::play_only(&params.play, host, params.hosts.get(host).unwrap_or(&empty))
}

fn cluster_of(params: &Inventory, host: &str) -> String {
    params
        .hosts
        .get(host)
        .map_or_else(|| default_of("etcd_cluster"), |variables| text_or_default(variables, "etcd_cluster"))
}

/// The results for all hosts. Fetched release archives are in `releases`.
pub(crate) fn hosts<'a>(
    params: &'a Inventory,
    clusters: &'a BTreeMap<String, Cluster>,
    releases: &Path,
    steps: Steps,
    findings: &mut Findings,
) -> BTreeMap<&'a str, Host<'a>> {
    let members = clusters.values().flat_map(|cluster| cluster.members.iter().map(move |member| (cluster, member)));
    BTreeMap::from_iter(members.map(|(cluster, member)| {
        let named = params.hosts.get(&member.host).and_then(|variables| text(variables, "etcd_archive"));
        let archive = named.map(|named| Archive::of(&named, releases));
        let mut host = Host { archive, ..host(params, cluster, member, steps) };
        match security::copies(params.hosts.get(&member.host).unwrap_or(&Object::new()), member) {
            Ok(copies) => host.copies = copies,
            Err(problem) => findings.refuse_if(params.certifies, [problem]),
        }
        host.inspection.extend((steps.certify && !host.copies.is_empty()).then_some("copies"));
        (member.host.as_str(), host)
    }))
}

fn host<'a>(params: &'a Inventory, cluster: &'a Cluster, member: &'a Member, steps: Steps) -> Host<'a> {
    let own_first = || {
        let others = cluster.members.iter().filter(|other| other.host != member.host);
        std::iter::once(member).chain(others)
    };
    let empty = Object::new();
    let variables = params.hosts.get(&member.host).unwrap_or(&empty);
    let authority = params.authorities.of(variables);
    let mut inspection = vec!["binary", "endpoints", "data_dir", "wal_dir", "probe", "cluster_without_data"];
    let security = &member.security;
    inspection.extend((steps.certify && security.issues()).then_some("certificate"));
    inspection.extend((!security.authentication).then_some("logins"));
    if security.connection() != ClientFiles::default() {
        inspection.extend(["ca_cert", "client_cert", "client_key", "cert_file"]);
    }
    inspection.extend(steps.conf.then_some("configuration"));
    // With the step for authentication, the password is set before the file is written.
    inspection.extend((steps.conf && !steps.auth).then_some("password_file"));
    let jobs =
        jobs::of(variables, params.in_tasks.get(&member.host).unwrap_or(&empty), cluster, member, &params.role, steps);
    inspection.extend(((steps.jobs || steps.member) && jobs.run != JobRun::OwnRole).then_some("jobs"));
    let mut configuration = configuration::configuration(variables, cluster, member, steps);
    configuration.files.extend(jobs::following(&jobs.member).filter(|_| steps.conf));
    Host {
        name: &member.name,
        address: member.address,
        client_url: &member.client_url,
        peer_url: &member.peer_url,
        configuration,
        certificate: Certificate::of(variables, cluster, member, authority),
        password_file: PASSWORD_FILE,
        data_dir: &member.data_dir,
        wal_dir: member.wal_dir.clone().unwrap_or_else(|| format!("{}/member/wal", member.data_dir)),
        has_wal_dir: member.wal_dir.is_some(),
        forced: &member.forced,
        binary: value_or_default(variables, "etcd_binary"),
        cluster_without_data: steps.starts && !member.joins && !member.is_forced(Force::Foreign),
        endpoints: cluster.endpoints_of(member),
        dependents: jobs::following(&jobs.member).chain([environment(cluster)]).collect(),
        jobs,
        probe: own_first().flat_map(|member| [member.client_url.as_str(), member.peer_url.as_str()]).collect(),
        ca_vaulted: authority.is_some_and(|authority| authority.vaulted),
        archive: None,
        inspection,
        parsed: params.corrections.get(&member.host).cloned().unwrap_or_default(),
        quota: member.quota,
        config_extra: value_or_default(variables, "etcd_config_extra"),
        copies: Vec::new(),
        files: security.connection(),
        client: security.client.clone().unwrap_or_default(),
        cert_file: &security.files.client_cert,
        authentication: security.authentication,
        logins: !security.authentication,
        listeners: member
            .listen_client_urls
            .first()
            .into_iter()
            .chain([&member.listen_peer_url])
            .map(String::as_str)
            .collect(),
    }
}
