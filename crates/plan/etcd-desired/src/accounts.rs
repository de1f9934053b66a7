//! Checks `etcd_users` and `etcd_roles` as `etcd_auth` will, because a new cluster stays open to everyone if that fails.

use crate::consumers;
use crate::schema::VariableSchema;
use crate::secrets::{Secrets, USERS};
use etcd_errors::{Refusal, listed, refusal};
use etcd_facts::{Cluster, Object};
use serde_json::Value;
use std::collections::BTreeMap;

/// Returns the problems that every cluster would have, and gives each cluster those that it would have if it were new.
pub(crate) fn check(
    clusters: &mut BTreeMap<String, Cluster>,
    hosts: &BTreeMap<String, Object>,
    play_roles: Option<&Value>,
    secrets: &Secrets,
    schema: VariableSchema,
) -> Vec<Refusal> {
    let mut found: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for cluster in clusters.values_mut() {
        for host in &cluster.hosts {
            // What is no list is already reported.
            let list = |value: Option<&Value>| value.and_then(Value::as_array).cloned().unwrap_or_default();
            let roles = list(play_roles.or_else(|| hosts.get(host)?.get("etcd_roles")));
            let (users, consumers) = (list(secrets.value(host, USERS)), list(secrets.value(host, consumers::VARIABLE)));
            if users.is_empty() && roles.is_empty() {
                continue;
            }
            let problems = (schema.check_accounts)(users, roles, consumers);
            problems.always.into_iter().for_each(|problem| found.entry(problem).or_default().push(host));
            for problem in problems.when_new {
                if !cluster.bootstrap_problems.contains(&problem) {
                    cluster.bootstrap_problems.push(problem);
                }
            }
        }
    }
    let line = |(problem, hosts): (String, Vec<&str>)| refusal!(InvalidAccounts, hosts.join(","); "{problem} (on {})", listed(&hosts));
    found.into_iter().map(line).collect()
}

/// Notes in the cluster whether the inventory changes root's password, and whether it has users.
pub(crate) fn summarize(cluster: &mut Cluster, secrets: &Secrets) {
    cluster.changes_password = cluster.hosts.iter().any(|host| secrets.previous(host).is_some());
    cluster.has_users =
        cluster.hosts.iter().filter_map(|host| secrets.value(host, USERS)?.as_array()).any(|users| !users.is_empty());
}
