//! Plans `state=backup`: refuses to install timers on hosts where no backup can succeed.

use crate::answers::Answers;
use crate::hosts::{self, Purpose};
use crate::observed::{Observed, read, runs};
use ansible_protocol::listed;
use etcd_advice::{Findings, Playbook, Refusal, refusal};
use etcd_facts::{Cluster, Job, Part, Place};
use serde::Deserialize;
use std::collections::BTreeMap;

/// The request, with the facts.
#[derive(Debug, Deserialize)]
pub struct Request {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_info`.
    pub(crate) observed: Answers,
    /// Whether the run takes a backup. If not, it may prepare hosts that get their cluster later.
    starts: bool,
}

/// Checks the hosts that have no backups yet. On the others, a failed backup is reported by its timer too.
pub(crate) fn check(request: &Request, findings: &mut Findings) {
    for cluster in request
        .clusters
        .values()
        .filter(|cluster| cluster.members.iter().any(|member| !member.jobs_off.contains(&Job::Backup)))
    {
        let name = &cluster.name;
        let seen = read(cluster, &request.observed, findings);
        let is_guest = seen.values().any(|seen| seen.unmanaged().is_some());
        let parts = [Part::Job(Job::Backup), Part::Program].into_iter().chain(is_guest.then_some(Part::Password));
        findings.problems.extend(hosts::paths::all_unwritable(cluster, &seen, &Vec::from_iter(parts)));
        findings.problems.extend(misnamed(cluster, &seen));
        let new = || seen.iter().filter(|(_, seen)| seen.backups.is_none());
        if new().next().is_none() {
            continue;
        }
        if let Some(plain) = hosts::plain(cluster, &seen) {
            findings.problems.push(
                refusal!(BackupImpossible, name; "cannot set up backups of cluster {name}, because {plain}")
                    .suggesting(plain.remedies),
            );
            continue;
        }
        // The host of a foreign member that is down gets its timers like the others, while one of them serves.
        let serves = seen.values().any(|seen| seen.serving && seen.unmanaged().is_some());
        let is_down = |seen: &Observed| serves && seen.host.dormant().is_some();
        let is_bare =
            |seen: &Observed| !(seen.is_set_up() || seen.serving && seen.unmanaged().is_some() || is_down(seen));
        let bare: BTreeMap<&str, Observed> =
            new().filter(|(_, seen)| is_bare(seen)).map(|(host, seen)| (*host, seen.clone())).collect();
        let foreign = hosts::problems(cluster, &bare, Purpose::Repair);
        let unreached = new().find_map(|(host, seen)| Some((host, seen.connection_error.as_ref()?)));
        let problem = if let Some((host, error)) = unreached {
            refusal!(BackupImpossible, name, adopt = Playbook::Adopt.run().limit(name);
                "{host} cannot connect to its member ({}): correct that; for an inventory that describes the members: {adopt}", error.reason)
        } else if !foreign.is_empty() {
            refusal!(BackupImpossible, name; "{}", Refusal::join(&foreign))
                .suggesting(foreign.into_iter().flat_map(|problem| problem.remedies))
        } else if !request.starts {
            continue;
        } else if !bare.is_empty() {
            let hosts: Vec<&str> = bare.into_keys().collect();
            refusal!(BackupImpossible, name, converge = Playbook::Etcd;
                "it has no member on {}: run {converge} first", listed(&hosts))
        } else if seen.len() == cluster.members.len() && !seen.values().any(|seen| runs(seen) || seen.serving) {
            refusal!(BackupImpossible, name, converge = Playbook::Etcd;
                "etcd.service runs on none of its hosts: start it with {converge}")
        } else {
            continue;
        };
        let message = format!("cannot set up backups of cluster {name}, because {problem}");
        findings.problems.push(Refusal { message, ..problem });
    }
}

/// Refuses an inventory whose names are not those of the running members. Each backup would fail, because it looks for its own member.
fn misnamed(cluster: &Cluster, seen: &BTreeMap<&str, Observed>) -> Option<Refusal> {
    cluster.members.iter().find_map(|member| {
        let seen = seen.get(member.host.as_str())?;
        let process = seen.host.processes.known()?.iter().find(|process| process.place == Place::Here)?;
        let running = &process.settings.known()?.name;
        let is_listed = seen.listed().iter().any(|listed| listed.name == member.name);
        (*running != member.name && !is_listed).then(|| {
            refusal!(BackupImpossible, &cluster.name, converge = Playbook::Etcd;
                "the member on {} runs as {running}, but this inventory names it {}, so its backups would fail: use the current inventory; \
                 if this is it, first run {converge}", member.host, member.name)
        })
    })
}
