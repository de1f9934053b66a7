//! Members that a container or a script runs. While they are down, only their data shows them.

use crate::describe::Inspected;
use crate::report::AdoptionReport;
use etcd_database::member;
use etcd_errors::{Command, Failure, Findings, Manual, Playbook, Progress, Refusal, listed, refusal};
use etcd_facts::{DEFAULT_PEER_URL, Fact, Object, Outcome};
use etcd_host::facts::installer;
use itertools::Itertools;
use serde_json::json;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The host's directories with the data of a member: the one that the user has named, or else those in the usual places.
pub(crate) fn data_dirs(named: Option<PathBuf>) -> Vec<PathBuf> {
    if let Some(named) = named {
        return Vec::from_iter(named.join("member").is_dir().then_some(named));
    }
    let root = Path::new("/");
    let found = installer::data_directories(root).into_iter().map(|(path, _)| path).chain(installer::in_volumes(root));
    found.unique().filter(|path| !is_unused(path)).collect()
}

/// Whether it is that of the member which a package starts.
fn is_unused(data_dir: &Path) -> bool {
    let stopped = member::stopped(data_dir.to_owned(), None);
    stopped.keys == Fact::Known(0) && stopped.peer_urls.iter().all(|url| url == DEFAULT_PEER_URL)
}

/// The result of `state=found` for hosts without a member that a run can start. `None` if one serves, or none has data.
pub(crate) fn found(observed: &BTreeMap<String, Inspected>) -> Option<Result<Outcome<AdoptionReport>, Failure>> {
    let instances =
        observed.iter().flat_map(|(host, seen)| seen.instances().map(move |instance| (host.as_str(), instance)));
    let running = instances.filter(|(_, instance)| !instance.is_standalone() || observed.len() == 1).collect_vec();
    let with_data = observed.iter().map(|(host, seen)| (host, unclaimed(seen))).filter(|(_, found)| !found.is_empty());
    let with_data = with_data.collect_vec();
    let serves = running.iter().any(|(_, instance)| instance.authentication.known().is_some());
    if serves || running.is_empty() && with_data.is_empty() || observed.values().any(|seen| seen.installer.is_some()) {
        return None;
    }

    let mut findings = Findings::new(Progress::Unchanged);
    findings.problems.extend(still_running(&running.iter().map(|(host, _)| *host).dedup().collect_vec()));
    findings.problems.extend(with_data.iter().filter_map(|(host, found)| several(host, found)));

    let data_dirs = with_data.iter().map(|(host, found)| (host, found[0]));
    // No run logs in, so the password does not matter.
    let no_login = Object::from_iter([("etcd_authentication".to_owned(), false.into())]);
    let mut variables = BTreeMap::from_iter(observed.keys().map(|host| (host.clone(), no_login.clone())));
    for (host, path) in data_dirs.clone() {
        variables.entry(String::clone(host)).or_default().insert("etcd_data".into(), json!(path));
    }
    let report = data_dirs.map(|(host, path)| format!("found: data of a member on {host}, in {}", path.display()));
    let found = AdoptionReport::Found { variables, report: report.collect(), unsupervised: true };
    Some(findings.report().map(|()| Outcome::of(false, found)))
}

fn unclaimed(seen: &Inspected) -> Vec<&PathBuf> {
    seen.data_dirs.iter().filter(|path| seen.instances().all(|instance| instance.data_dir != **path)).collect()
}

fn still_running(hosts: &[&str]) -> Option<Refusal> {
    (!hosts.is_empty()).then(|| {
        refusal!(StillRunning, hosts.join(","), recover = Playbook::Recover.run().after(Manual::RepairHost), adopt = Playbook::Adopt;
            "a container or a script runs etcd on {}, which does not answer with a quorum, and no run can stop it: if members \
             are damaged or lost, stop all of them, and get repaired data: {recover}; for any other fault, have an inventory \
             written, with which the status names it: {adopt}", listed(hosts))
    })
}

fn several(host: &str, data_dirs: &[&PathBuf]) -> Option<Refusal> {
    (data_dirs.len() > 1).then(|| {
        refusal!(NothingToAdopt, host, named = Command::again().set("etcd_data", "DIRECTORY");
            "{host} has the data of several members, in {}: name one: {named}",
            data_dirs.iter().map(|path| path.display()).join(" and "))
    })
}
