//! The applications that use a cluster (`etcd_consumers`), on their hosts.

use crate::host::Host;
use crate::secrets::Secrets;
use etcd_access::consumers::{Consumer, State};
use etcd_errors::{Findings, Refusal, listed, refusal};
use etcd_facts::consumers::{Consumers, Place};
use etcd_facts::desired::Certificate;
use etcd_facts::{Cluster, Member};
use itertools::Itertools;
use serde_json::Value;
use std::collections::BTreeMap;

/// The setting with which etcd logs users in by their certificate.
const COMMON_NAMES: &str = "client-transport-security: {client-cert-auth: true}";

/// The variable.
pub(crate) const VARIABLE: &str = "etcd_consumers";

/// A consumer of any cluster, with its hosts.
struct Known<'a> {
    cluster: &'a str,
    consumer: Consumer,
    /// The options of its certificate on each host. None if it has none, or should not exist.
    certificates: Vec<(String, Option<Certificate>)>,
}

/// Notes in the cluster what the planner needs to know about them.
pub(crate) fn summarize(cluster: &mut Cluster, secrets: &Secrets, groups: &BTreeMap<String, Vec<String>>) {
    let items = list(cluster, secrets).unwrap_or_default();
    cluster.has_consumers = !items.is_empty();
    let consumers = items.iter().filter_map(|item| etcd_access::consumers::read(item).ok());
    for consumer in consumers.filter(|consumer| consumer.state == State::Present) {
        cluster.has_local_certificates |= consumer.hosts.is_empty() && consumer.certificate_directory().is_some();
        if let Some(unit) = consumer.api_server_unit().filter(|_| !consumer.hosts.is_empty()) {
            cluster
                .kubernetes
                .api_servers
                .extend(hosts_of(&consumer, groups).into_iter().map(|host| (host, unit.into())));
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
    leaving: impl Fn(&str) -> bool,
    findings: &mut Findings,
) -> BTreeMap<String, Consumers> {
    let mut found = BTreeMap::new();
    let mut known: Vec<Known<'_>> = Vec::new();
    for (name, cluster) in clusters {
        let items = match list(cluster, secrets) {
            Ok(items) => items,
            Err(problem) => {
                findings.problems.push(problem);
                continue;
            }
        };
        let members = &cluster.members;
        let stays = |member: &&Member| cluster.votes(member) && !leaving(&member.host);
        let endpoints: Vec<String> = members.iter().filter(stays).map(|member| member.client_url.clone()).collect();
        let member = members.first().and_then(|member| hosts.get(member.host.as_str()));
        let (mut places, mut controller, mut certificates) = (Vec::new(), Vec::new(), Vec::new());
        for (index, item) in items.iter().enumerate() {
            let consumer = match etcd_access::consumers::read(item) {
                Ok(consumer) => consumer,
                Err(failure) => {
                    findings.problems.push(refusal!(InvalidConsumer, name;
                        "{VARIABLE}[{index}] of cluster {name}: {}", failure.msg));
                    continue;
                }
            };
            let one = Known {
                cluster: name,
                certificates: hosts_of(&consumer, groups)
                    .into_iter()
                    .map(|host| {
                        (
                            host.clone(),
                            member.and_then(|member| consumer.desired_certificate(&member.desired.certificate, &host)),
                        )
                    })
                    .collect(),
                consumer,
            };
            let mut problems = one.consumer.problems();
            problems.extend(known.iter().filter_map(|other| one.conflict(other)));
            let by_certificate =
                problems.is_empty() && one.consumer.state == State::Present && one.consumer.logs_in_by_certificate();
            if by_certificate && !member.is_some_and(Host::reads_common_names) {
                problems.push(format!(
                    "its user has no password, and etcd reads names in certificates only with client-cert-auth: set {COMMON_NAMES} in etcd_config_extra"
                ));
            }
            let issuer = members.first().map(|member| &member.security).filter(|security| !security.issues());
            if let Some(security) = issuer.filter(|_| one.certificates.iter().any(|(_, options)| options.is_some())) {
                let (cause, instead) = if security.tls {
                    ("etcd_cert_method is files", ", and give the application one of the members' CA yourself")
                } else {
                    ("etcd_tls is false", "")
                };
                problems
                    .push(format!("no run can issue its certificate, because {cause}: remove certificate{instead}"));
            }
            let is_patroni = one.consumer.state == State::Present && one.consumer.is_patroni();
            let of = format!("{VARIABLE}[{index}] ({}) of cluster {name}", one.consumer.name);
            findings
                .problems
                .extend(problems.into_iter().map(|problem| refusal!(InvalidConsumer, name; "{of}: {problem}")));
            if is_patroni && cluster.hosts.iter().filter_map(|host| hosts.get(host.as_str())).any(Host::lacks_gateway) {
                findings.problems.push(refusal!(GatewayMissing, name;
                    "{of}: Patroni needs etcd's HTTP gateway, which listen-client-http-urls takes off the client port: remove that key from etcd_config_extra"));
            }
            for (host, certificate) in &one.certificates {
                let list = if one.consumer.hosts.is_empty() { &mut controller } else { &mut places };
                list.push(Place {
                    index,
                    name: one.consumer.name.clone(),
                    host: host.clone(),
                    number: certificates.len(),
                    certified: certificate.is_some(),
                });
                certificates.push(certificate.clone());
            }
            known.push(one);
        }
        if !endpoints.is_empty() && !items.is_empty() {
            found.insert(name.clone(), Consumers { endpoints, hosts: places, controller, certificates });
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
    value
        .as_array()
        .map(Vec::as_slice)
        .ok_or_else(|| refusal!(InvalidConsumer, cluster.name; "{VARIABLE} of cluster {} is not a list", cluster.name))
}

impl Known<'_> {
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

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_facts::Context;
    use serde_json::json;
    use test_case::test_case;

    /// The inventory of clusters a and b with these applications.
    fn read(a: &Value, b: &Value) -> Result<Value, String> {
        read_with(a, b, &json!({}))
    }

    fn read_with(a: &Value, b: &Value, more: &Value) -> Result<Value, String> {
        let host = |cluster: &str| json!({ "etcd_seq": 1, "etcd_cluster": cluster });
        let hidden = |list: &Value| {
            let text: String = list.to_string().bytes().map(|byte| format!("{byte:02x}")).collect();
            json!({ VARIABLE: text })
        };
        let options = json!({
            "groups": { "a": ["10.0.0.1"], "b": ["10.0.0.2"], "apps": ["x", "y"] },
            "hosts": { "10.0.0.1": host("a"), "10.0.0.2": host("b") }, "play_hosts": ["10.0.0.1", "10.0.0.2"],
            "secrets": { "10.0.0.1": hidden(a), "10.0.0.2": hidden(b) },
        });
        let mut options = options.as_object().unwrap().clone();
        options.extend(more.as_object().unwrap().clone());
        let (params, _) = crate::TABLE.parameters::<crate::Params>(options);
        let outcome = crate::run(params.unwrap(), &Context::default()).map_err(|failure| failure.msg)?;
        Ok(outcome.values["consumers"].clone())
    }

    fn app(name: &str, hosts: &Value, more: &Value) -> Value {
        let mut app = json!({ "name": name, "hosts": hosts, "user": { "password": "S3cret!x" } });
        app.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        app
    }

    #[test_case(&json!({ "certificate": { "directory": "/etc/p" } }), &json!(["y"]), &json!({ "certificate": { "directory": "/etc/p", "owner": "p" } }), None; "other hosts")]
    #[test_case(&json!({ "certificate": { "directory": "/etc/p" } }), &json!(["x"]), &json!({ "certificate": { "directory": "/etc/p" } }), None; "the same owner")]
    #[test_case(&json!({ "certificate": { "directory": "/etc/p" } }), &json!(["x"]), &json!({ "certificate": { "directory": "/etc/p", "owner": "p" } }), Some("has a different certificate"); "another owner")]
    #[test_case(&json!({ "certificate": { "directory": "/etc/p" } }), &json!(["apps"]), &json!({ "certificate": { "directory": "/etc/p" }, "state": "absent" }), Some("the one that is absent"); "an absent one")]
    fn consumers_share_a_certificate_only_if_it_is_the_same(
        one: &Value,
        hosts: &Value,
        other: &Value,
        problem: Option<&str>,
    ) {
        let found = read(&json!([app("one", &json!(["x"]), one), app("other", hosts, other)]), &json!([]));
        assert_eq!(
            found.as_ref().err().map(|msg| problem.is_some_and(|part| msg.contains(part))),
            problem.map(|_| true),
            "{found:?}"
        );
    }

    #[test]
    fn the_hosts_stay_when_other_members_are_removed() {
        let list = json!([app("one", &json!(["x"]), &json!({}))]);
        let found = read_with(&list, &json!([]), &json!({ "removes": true, "removed_members": "old" })).unwrap();
        assert_eq!(found["a"]["endpoints"], json!(["https://10.0.0.1:2379"]));
    }

    #[test]
    fn the_endpoints_stay_when_all_members_have_etcd_learner() {
        let more = json!({ "hosts": {
            "10.0.0.1": { "etcd_seq": 1, "etcd_cluster": "a", "etcd_learner": true },
            "10.0.0.2": { "etcd_seq": 1, "etcd_cluster": "b" },
        }});
        let found = read_with(&json!([app("one", &json!(["x"]), &json!({}))]), &json!([]), &more).unwrap();
        assert_eq!(found["a"]["endpoints"], json!(["https://10.0.0.1:2379"]));
    }

    #[test]
    fn kubernetes_gets_no_password() {
        let list = json!([app("one", &json!(["x"]), &json!({ "preset": "kube_apiserver" }))]);
        assert!(read(&list, &json!([])).unwrap_err().contains("kube-apiserver cannot send a password"));
    }

    #[test]
    fn patroni_needs_the_gateway_on_the_client_port() {
        let extra = json!({ "listen-client-http-urls": "https://10.0.0.1:2378" });
        let more = json!({ "hosts": {
            "10.0.0.1": { "etcd_seq": 1, "etcd_cluster": "a", "etcd_config_extra": extra },
            "10.0.0.2": { "etcd_seq": 1, "etcd_cluster": "b" },
        }});
        let list = json!([app("one", &json!(["x"]), &json!({ "preset": "patroni" }))]);
        assert!(read_with(&list, &json!([]), &more).unwrap_err().contains("Patroni needs etcd's HTTP gateway"));
        assert!(read_with(&json!([]), &list, &more).is_ok());
    }

    #[test]
    fn one_file_belongs_to_one_cluster() {
        let file = json!({ "endpoints": { "path": "/etc/p.env" } });
        let list = json!([app("one", &json!(["apps"]), &file)]);
        let msg = read(&list, &list).unwrap_err();
        assert!(msg.contains("/etc/p.env on x belongs to one of cluster a already"), "{msg}");
        assert!(read(&list, &json!([app("two", &json!(["z"]), &file)])).is_ok());
    }

    #[test]
    fn without_hosts_the_files_are_on_the_controller() {
        let files = json!({ "certificate": { "directory": "/srv/p" } });
        let gone = json!({ "certificate": { "directory": "/srv/q" }, "state": "absent" });
        let found = read(&json!([app("one", &json!([]), &files), app("two", &json!([]), &gone)]), &json!([])).unwrap();
        assert_eq!(found["a"]["hosts"], json!([]));
        let certified: Vec<&Value> =
            found["a"]["controller"].as_array().unwrap().iter().map(|place| &place["certified"]).collect();
        assert_eq!(certified, [true, false]);
    }
}
