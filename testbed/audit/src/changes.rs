//! What has changed since the last audit that passed, and which of the expensive checks that can affect.
//!
//! It is read from the hosts, and not from what a run has reported.

use crate::bed::{Bed, output};
use crate::inventory::{Cluster, Member};
use anyhow::Result;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use std::process::Command;

const RECORD: &str = "audited.json";

/// How etcd runs.
const PROCESS: &str = "
pgrep -x etcd
systemctl show etcd --property=InvocationID,NeedDaemonReload
find -L /etc/etcd/etcd.conf /etc/systemd/system/etcd.service* /etc/apt/preferences.d /etc/profile.d /usr/bin/etcd /usr/local/bin/etcd* \
    -type f -printf '%p %C@\n'";

/// All that a job reads, and the release of etcd. member.json has the cluster's ID, which a restore changes.
const JOBS: &str = "
for process in $(pgrep -x etcd); do stat -L -c '%i %Y' /proc/$process/exe; done
find -L /etc/etcd /etc/systemd/system/etcd-* /usr/local/bin/quorum-etcd -type f ! -name etcd.conf -printf '%p %C@\n'";

/// What an audit has looked at.
#[derive(Default, Deserialize, Serialize)]
pub(crate) struct Audited {
    /// The files of the inventory, and the options of Ansible.
    sources: String,
    /// What ansible-inventory makes of them.
    pub(crate) inventory: Value,
    /// The audit's own flags, with which it leaves checks out.
    flags: String,
    hosts: BTreeMap<String, Host>,
}

#[derive(Deserialize, PartialEq, Serialize)]
struct Host {
    process: String,
    jobs: String,
    /// It has a revision, which each change of a user or a role raises. etcd 3.4 has none.
    authentication: Option<String>,
}

/// The checks that run only after a change.
#[derive(Clone, Copy)]
pub(crate) struct Due {
    /// Release, logins, permissions, holds, sandbox and peer port.
    pub(crate) members: bool,
    /// A start of each timer's service.
    pub(crate) jobs: bool,
}

impl Audited {
    /// Without an earlier audit, everything counts as changed.
    pub(crate) fn last(bed: &Bed) -> Self {
        let record = std::fs::read(bed.directory.join(RECORD)).unwrap_or_default();
        serde_json::from_slice(&record).unwrap_or_default()
    }

    /// Starts ansible-inventory only if its files have changed.
    pub(crate) fn begin(bed: &Bed, last: &Self, flags: String) -> Result<Self> {
        let sources = sources(bed)?;
        let inventory = if sources == last.sources {
            last.inventory.clone()
        } else {
            serde_json::from_str(&bed.ansible("ansible-inventory", &["--list"])?)?
        };
        Ok(Self { sources, inventory, flags, hosts: BTreeMap::new() })
    }

    /// A change of one member makes a check due on all, because they share users and take turns with jobs.
    pub(crate) fn compare(&mut self, bed: &Bed, cluster: &Cluster, last: &Self) -> Result<Due> {
        let mut due = Due { members: self.inventory != last.inventory || self.flags != last.flags, jobs: false };
        for member in &cluster.members {
            let (host, former) = (Host::observe(bed, member)?, last.hosts.get(&member.host));
            due.members |= former != Some(&host) || host.authentication.is_none();
            due.jobs |=
                former.is_none_or(|former| former.jobs != host.jobs || former.authentication != host.authentication);
            self.hosts.insert(member.host.clone(), host);
        }
        Ok(due)
    }

    pub(crate) fn save(&self, bed: &Bed) -> Result<()> {
        Ok(std::fs::write(bed.directory.join(RECORD), serde_json::to_vec(self)?)?)
    }
}

impl Host {
    fn observe(bed: &Bed, member: &Member) -> Result<Self> {
        // Not every host has all of these files.
        let [process, jobs] =
            [PROCESS, JOBS].map(|script| bed.on(&member.host, &["sh", "-c", &format!("{script} | sort")]));
        let authentication =
            bed.as_root(member, &["auth", "status"]).ok().filter(|status| status.contains("AuthRevision"));
        Ok(Self { process: process?, jobs: jobs?, authentication })
    }
}

fn sources(bed: &Bed) -> Result<String> {
    let script = r#"inventory=${INVENTORY:-$0/inventory.yml}
        find "$inventory" "${inventory%/*}"/*_vars -type f -exec sha256sum {} + | sort; echo "$@""#;
    output(Command::new("sh").args(["-c", script]).arg(&bed.directory).args(&bed.options))
}
