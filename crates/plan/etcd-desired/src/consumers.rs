//! The applications that use a cluster (`etcd_consumers`), on their hosts.

use crate::host::Host;
use crate::schema::VariableSchema;
use crate::secrets::Secrets;
use etcd_access::consumers::{Consumer, State};
use etcd_errors::{Findings, Refusal, listed, refusal};
use etcd_facts::consumers::{ConsumerTarget, Consumers};
use etcd_facts::desired::CertificateSettings;
use etcd_facts::{Cluster, Member, Security};
use itertools::Itertools;
use serde_json::Value;
use std::collections::BTreeMap;

/// The setting with which etcd logs users in by their certificate.
const COMMON_NAMES: &str = "client-transport-security: {client-cert-auth: true}";

/// The variable.
pub(crate) const VARIABLE: &str = "etcd_consumers";

/// A consumer of any cluster, with its hosts.
struct PlacedConsumer<'a> {
    cluster: &'a str,
    consumer: Consumer,
    /// The options of its certificate on each host. None if it has none, or should not exist.
    certificates: Vec<(String, Option<CertificateSettings>)>,
}

/// Notes in the cluster what the planner needs to know about them.
pub(crate) fn summarize(
    cluster: &mut Cluster,
    secrets: &Secrets,
    schema: VariableSchema,
    groups: &BTreeMap<String, Vec<String>>,
) {
    let items = list(cluster, secrets).unwrap_or_default();
    cluster.has_consumers = !items.is_empty();
    let consumers = items.iter().filter_map(|item| (schema.read_consumer)(item).ok());
    for consumer in consumers.filter(|consumer| consumer.state == State::Present) {
        cluster.has_local_certificates |= consumer.hosts.is_empty() && consumer.certificate_directory().is_some();
        if let Some(unit) = consumer.api_server_unit().filter(|_| !consumer.hosts.is_empty()) {
            let servers = hosts_of(&consumer, groups).into_iter().map(|host| (host, unit.into()));
            cluster.kubernetes.api_servers.extend(servers);
        }
        cluster.consumer_prefixes.extend(consumer.user.iter().flat_map(|user| user.readwrite.clone()));
    }
}

/// The consumers of all clusters that have any. `groups` are those that the variable names, and `leaving` whether a host's
/// member is removed by the run.
pub(crate) fn of(
    clusters: &BTreeMap<String, Cluster>,
    hosts: &BTreeMap<&str, Host<'_>>,
    groups: &BTreeMap<String, Vec<String>>,
    secrets: &Secrets,
    schema: VariableSchema,
    leaving: impl Fn(&str) -> bool,
    findings: &mut Findings,
) -> BTreeMap<String, Consumers> {
    let mut found = BTreeMap::new();
    let mut known: Vec<PlacedConsumer<'_>> = Vec::new();
    for (name, cluster) in clusters {
        let items = list(cluster, secrets).map_err(|problem| findings.problems.push(problem)).unwrap_or_default();
        let stays = |member: &&Member| cluster.votes(member) && !leaving(&member.host);
        let endpoints = cluster.members.iter().filter(stays).map(|member| member.client_url.clone()).collect();
        let mut consumers =
            Consumers { endpoints, hosts: Vec::new(), controller: Vec::new(), certificates: Vec::new() };

        let first = cluster.members.first().and_then(|member| hosts.get(member.host.as_str()));
        for (index, item) in items.iter().enumerate() {
            let consumer = match (schema.read_consumer)(item) {
                Ok(consumer) => consumer,
                Err(failure) => {
                    findings.problems.push(refusal!(InvalidConsumer, name;
                        "{VARIABLE}[{index}] of cluster {name}: {}", failure.msg));
                    continue;
                }
            };
            let certificate = |host: &String| consumer.desired_certificate(&first?.desired.certificate, host);
            let certificates =
                hosts_of(&consumer, groups).iter().map(|host| (host.clone(), certificate(host))).collect();
            let placed = PlacedConsumer { cluster: name, consumer, certificates };

            findings.problems.extend(placed.refusals(index, cluster, hosts, &known));
            placed.add_targets(index, &mut consumers);
            known.push(placed);
        }

        if !consumers.endpoints.is_empty() && !items.is_empty() {
            found.insert(name.clone(), consumers);
        }
    }
    found
}

/// The variable, which all hosts of a cluster must have in common.
fn list<'a>(cluster: &Cluster, secrets: &'a Secrets) -> Result<&'a [Value], Refusal> {
    let mut values = cluster.members.iter().map(|member| secrets.value(&member.host, VARIABLE));
    let Some(Some(value)) = values.next() else { return Ok(&[]) };
    if values.any(|other| other != Some(value)) {
        let hosts: Vec<&str> = cluster.hosts.iter().map(String::as_str).collect();
        return Err(refusal!(SettingsDiffer, cluster.name;
            "{VARIABLE} differs between {}: set it for the whole cluster", listed(&hosts)));
    }
    let items = value.as_array().map(Vec::as_slice);
    items.ok_or_else(|| refusal!(InvalidConsumer, cluster.name; "{VARIABLE} of cluster {} is not a list", cluster.name))
}

impl PlacedConsumer<'_> {
    /// What is wrong with it, alone, in its cluster, or beside the `known` consumers. `index` is its place in the variable.
    fn refusals(
        &self,
        index: usize,
        cluster: &Cluster,
        hosts: &BTreeMap<&str, Host<'_>>,
        known: &[Self],
    ) -> Vec<Refusal> {
        let first = cluster.members.first();
        let mut problems = self.consumer.problems();
        problems.extend(known.iter().filter_map(|other| self.conflict(other)));
        if problems.is_empty() && self.cannot_log_in(first.and_then(|member| hosts.get(member.host.as_str()))) {
            problems.push(format!(
                "its user has no password, and etcd reads names in certificates only with client-cert-auth: set {COMMON_NAMES} in etcd_config_extra"
            ));
        }
        problems.extend(first.and_then(|member| self.lacks_issuer(&member.security)));

        let name = self.cluster;
        let of = format!("{VARIABLE}[{index}] ({}) of cluster {name}", self.consumer.name);
        let mut refusals =
            Vec::from_iter(problems.iter().map(|problem| refusal!(InvalidConsumer, name; "{of}: {problem}")));

        let is_patroni = self.consumer.state == State::Present && self.consumer.is_patroni();
        if is_patroni && cluster.hosts.iter().filter_map(|host| hosts.get(host.as_str())).any(Host::lacks_gateway) {
            refusals.push(refusal!(GatewayMissing, name;
                "{of}: Patroni needs etcd's HTTP gateway, which listen-client-http-urls takes off the client port: remove that key from etcd_config_extra"));
        }
        refusals
    }

    /// Adds a target for each of its hosts, or for the controller.
    fn add_targets(&self, index: usize, consumers: &mut Consumers) {
        let targets = if self.consumer.hosts.is_empty() { &mut consumers.controller } else { &mut consumers.hosts };
        for (host, certificate) in &self.certificates {
            targets.push(ConsumerTarget {
                index,
                name: self.consumer.name.clone(),
                host: host.clone(),
                number: consumers.certificates.len(),
                certified: certificate.is_some(),
            });
            consumers.certificates.push(certificate.clone());
        }
    }

    /// Whether it logs in by the name in its certificate, which this member does not read.
    fn cannot_log_in(&self, member: Option<&Host<'_>>) -> bool {
        let by_certificate = self.consumer.state == State::Present && self.consumer.logs_in_by_certificate();
        by_certificate && !member.is_some_and(Host::reads_common_names)
    }

    /// Why no run can issue its certificate in a cluster with these settings.
    fn lacks_issuer(&self, security: &Security) -> Option<String> {
        let (cause, instead) = if security.tls {
            ("etcd_cert_method is files", ", and give the application one of the members' CA yourself")
        } else {
            ("etcd_tls is false", "")
        };
        let lacks = !security.issues() && self.certificates.iter().any(|(_, options)| options.is_some());
        lacks.then(|| format!("no run can issue its certificate, because {cause}: remove certificate{instead}"))
    }

    /// Why this one and an earlier one exclude each other.
    fn conflict(&self, other: &Self) -> Option<String> {
        let name = &other.consumer.name;
        if self.cluster == other.cluster && self.consumer.name == *name {
            return Some("there is another one with this name".into());
        }
        let with = |host: &String| other.certificates.iter().find(|(other, _)| other == host);
        let ((host, own), (_, others)) = self.certificates.iter().find_map(|mine| Some((mine, with(&mine.0)?)))?;
        let whose =
            if self.cluster == other.cluster { name.clone() } else { format!("{name} of cluster {}", other.cluster) };
        let (mine, theirs) = (&self.consumer, &other.consumer);
        let file = mine.endpoints_file().filter(|file| theirs.endpoints_file() == Some(*file));
        let directory =
            mine.certificate_directory().filter(|directory| theirs.certificate_directory() == Some(*directory));
        let shared = file.or(directory)?.display();
        if mine.state != theirs.state {
            Some(format!("{whose} uses {shared} too: remove endpoints and certificate from the one that is absent"))
        } else if file.is_some() {
            Some(format!("{shared} on {host} belongs to {whose} already: choose another file"))
        } else {
            (own != others)
                .then(|| format!("{whose} has a different certificate in {shared}: choose another directory"))
        }
    }
}

/// Its hosts, each once. The controller, if it has none.
fn hosts_of(consumer: &Consumer, groups: &BTreeMap<String, Vec<String>>) -> Vec<String> {
    if consumer.hosts.is_empty() && consumer.has_files() {
        return vec!["localhost".to_owned()];
    }
    let hosts = consumer.hosts.iter().flat_map(|name| groups.get(name).cloned().unwrap_or_else(|| vec![name.clone()]));
    hosts.unique().collect()
}
