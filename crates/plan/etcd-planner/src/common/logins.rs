//! Problems with the logins on the members of a cluster, for the status, for recoveries and for refusals.

use super::cluster::ClusterFacts;
use super::observed::Observed;
use etcd_errors::{ErrorKind, Force, Playbook, Refusal, refusal};
use etcd_facts::{Fact, Logins, Urgency};
use itertools::Itertools;
use std::collections::BTreeSet;

/// A problem, with the hosts whose members have it.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Problem {
    /// Authentication is disabled on all members, and there is no user root.
    NotSetUp,
    /// Authentication was disabled on all members.
    Disabled,
    /// Authentication is disabled on some members only.
    PartlyDisabled(String),
    /// These users can log in with an empty password.
    Empty { hosts: String, users: String },
    /// Some members reject root's password, and others accept it.
    PartlyRejected(String),
    /// All members reject root's password.
    Rejected,
    /// The check failed, for this reason.
    Unchecked { host: String, reason: String },
}

/// The problems of the members that serve.
pub(crate) fn problems(facts: &ClusterFacts<'_>) -> Vec<Problem> {
    let mut problems = Vec::new();
    for (host, seen) in &facts.seen {
        if let Some(Fact::Unknown(reason)) = &seen.logins {
            problems.push(Problem::Unchecked { host: (*host).to_owned(), reason: reason.clone() });
        }
    }

    let all = || facts.seen.values().filter_map(Observed::logins);
    let hosts = |has: fn(&Logins) -> bool| Some(facts.hosts_where(|seen| seen.logins().is_some_and(has))?.join(", "));
    if let Some(hosts) = hosts(|logins| !logins.enabled) {
        problems.push(if all().any(|logins| logins.enabled) {
            Problem::PartlyDisabled(hosts)
        } else if all().any(|logins| logins.has_root) {
            Problem::Disabled
        } else {
            Problem::NotSetUp
        });
    }
    let open: BTreeSet<&str> = all().flat_map(|logins| &logins.empty_password).map(String::as_str).collect();
    if let Some(hosts) = hosts(|logins| !logins.empty_password.is_empty()) {
        problems.push(Problem::Empty { hosts, users: open.iter().join(", ") });
    }
    let is_off = |problem: &Problem| matches!(problem, Problem::NotSetUp | Problem::Disabled);
    problems.retain(|problem| facts.cluster.authenticates() || !is_off(problem));
    let rejecting = hosts(|logins| logins.enabled && !logins.accepted);
    if let Some(hosts) = rejecting.filter(|_| !open.contains("root")) {
        let partly = all().any(|logins| logins.accepted);
        problems.push(if partly { Problem::PartlyRejected(hosts) } else { Problem::Rejected });
    }
    problems
}

/// The refusal of a change for which the cluster has to be queried, if it has rejected the login on one of these hosts.
pub(crate) fn rejection<'a>(cluster: &str, mut seen: impl Iterator<Item = &'a Observed>) -> Option<Refusal> {
    let error = seen.find_map(|seen| seen.cluster_error.as_ref().filter(|error| error.kind == ErrorKind::Auth))?;
    if error.needs_certificate {
        return Some(
            refusal!(LoginRejected, cluster; "cluster {cluster} runs, but rejects the login: {}", error.reason),
        );
    }
    Some(refusal!(LoginRejected, cluster, converge = Playbook::Etcd.run().limit(cluster).tag("etcd_auth");
        "cluster {cluster} runs, but rejects the login ({}); if that password is meant to be a new one, run {converge} with the old one as etcd_root_password_previous, and then the same command again",
        error.reason))
}

impl Problem {
    pub(crate) fn urgency(&self) -> Urgency {
        match self {
            Self::Disabled | Self::PartlyDisabled(_) | Self::Empty { .. } | Self::PartlyRejected(_) => {
                Urgency::Critical
            }
            // The user may have skipped the step, or changed the inventory without a run so far.
            Self::NotSetUp | Self::Rejected | Self::Unchecked { .. } => Urgency::Warning,
        }
    }

    /// What is wrong.
    pub(crate) fn cause(&self, cluster: &str) -> String {
        match self {
            Self::NotSetUp => {
                format!("cluster {cluster} has no authentication, so its clients can read and write all keys")
            }
            Self::Disabled => {
                format!("authentication of cluster {cluster} is disabled, so its clients can read and write all keys")
            }
            Self::PartlyDisabled(hosts) => {
                format!("authentication is disabled on {hosts}, and enabled on the other members of cluster {cluster}")
            }
            Self::Empty { hosts, users } => {
                format!("on {hosts} of cluster {cluster}, {users} can log in with an empty password")
            }
            Self::PartlyRejected(hosts) => {
                format!(
                    "root cannot log in on {hosts}, although the other members of cluster {cluster} accept its password"
                )
            }
            Self::Rejected => format!("no member of cluster {cluster} accepts etcd_root_password"),
            Self::Unchecked { host, reason } => format!("the logins on {host} were not checked ({reason})"),
        }
    }

    /// What is wrong, and the next step.
    pub(crate) fn refusal(&self, cluster: &str) -> Refusal {
        let cause = self.cause(cluster);
        let recover = Playbook::Recover.run().limit(cluster);
        match self {
            Self::NotSetUp => refusal!(LoginsBroken, cluster,
                converge = Playbook::Etcd.run().limit(cluster).tag("etcd_auth");
                "{cause}: enable it with {converge}"),
            Self::Disabled => refusal!(LoginsBroken, cluster, recover = recover; "{cause}: enable it with {recover}"),
            Self::PartlyDisabled(_) => refusal!(LoginsBroken, cluster, recover = recover;
                "{cause}: on one of these hosts at a time, stop etcd and move its data directory; {recover} then recreates the member"),
            Self::Empty { .. } | Self::PartlyRejected(_) => refusal!(LoginsBroken, cluster, recover = recover;
                "{cause}: set the passwords again with {recover}"),
            Self::Rejected => refusal!(AccessDenied, cluster, converge = Playbook::Etcd.run().limit(cluster),
                recover = recover.force(Force::RootPassword);
                "{cause}: correct it, or run {converge} with the current password as etcd_root_password_previous; if that is lost: {recover}"),
            Self::Unchecked { host, .. } => refusal!(LoginsBroken, host;
                "{cause}: run it again; with many users, raise etcd_timeout"),
        }
    }
}

/// What to do if another installer's cluster rejects root. Its password is not in an inventory, and no run would have set it.
pub(crate) fn unknown_password(cluster: &str) -> Refusal {
    let with = |password: &str| Playbook::Recover.run().limit(cluster).set("etcd_root_password", password);
    refusal!(AccessDenied, cluster, known = with("PASSWORD"), lost = with("NEW_PASSWORD").force(Force::RootPassword);
        "{}: name root's password: {known}; if that is lost, choose another one: {lost}", Problem::Rejected.cause(cluster))
}
