//! The steps on each host in the format of the role, and the report.

use super::{DataOwner, Input, Recovery};
use serde::Serialize;
use std::collections::BTreeMap;

/// The steps on one host.
#[derive(Debug, Serialize)]
pub(crate) struct Host<'a> {
    /// Whether the member is started, which may be enough.
    starts: bool,
    /// Whether the host repairs the logins of its cluster.
    repairs_logins: bool,
    /// Whether root's password is reset through the member.
    resets_password: bool,
    /// Whether the member is stopped and disabled.
    stops: bool,
    /// Whether the member is started with force-new-cluster.
    survives: bool,
    /// Whether the data directory is renamed, and the owner of the data.
    moves: bool,
    data: Option<&'a DataOwner>,
    /// Whether the host joins the cluster.
    joins: bool,
}

impl Recovery {
    /// The steps on each host of the run.
    pub(crate) fn tasks<'a>(&'a self, asked: &'a Input) -> BTreeMap<&'a str, Host<'a>> {
        let task = |host: &String| Host {
            starts: self.start.contains(host),
            repairs_logins: self.logins.contains(host),
            resets_password: self.reset.contains(host),
            stops: self.stop.contains(host),
            survives: self.alone.contains(host),
            moves: self.aside.contains_key(host),
            data: self.aside.get(host),
            joins: self.join.contains(host),
        };
        asked.request.hosts.iter().map(|host| (host.as_str(), task(host))).collect()
    }

    /// The report before anything is changed. Problems that only the user can solve are reported at the end.
    pub(crate) fn report(&self, asked: &Input) -> Vec<String> {
        if !self.compare.is_empty() {
            return Vec::new();
        }
        if self.acts || !self.restore.is_empty() {
            let found = self
                .found
                .iter()
                .chain(self.left.iter().map(|left| &left.message))
                .map(|text| format!("found: {text}"));
            return found.chain(self.intends.iter().map(|text| format!("plan: {text}"))).collect();
        }
        let clusters: Vec<&str> = asked.clusters.keys().map(String::as_str).collect();
        if self.left.is_empty() { vec![format!("no problems found in {}", clusters.join(", "))] } else { Vec::new() }
    }
}
