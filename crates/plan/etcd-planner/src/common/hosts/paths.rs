//! Checks the paths of the parts that a run writes or starts: files of others, closed directories, and who can change root's programs.

use crate::common::cluster::{ClusterFacts, non_empty};
use crate::common::observed::Observed;
use etcd_errors::{Force, Refusal, quoted, refusal};
use etcd_facts::{ForeignFile, Found, Member, Obstruction, Part};
use etcd_host::release::Releases;
use etcd_host::{access, mark};
use itertools::Itertools;
use std::path::PathBuf;

/// Refuses to write these parts on a host.
pub(crate) fn unwritable(member: &Member, observed: &Observed, parts: &[Part]) -> Vec<Refusal> {
    let (host, paths) = (&member.host, &observed.host.paths);
    let foreign: Vec<&ForeignFile> =
        of(&paths.foreign, parts).filter(|file| !is_asked(member, observed, file)).collect();
    // Only root's timers run the collection's executable as root.
    let has_timer = parts.iter().any(|part| matches!(part, Part::Job(_)));
    let release = Vec::from_iter(parts.contains(&Part::Release).then_some(Part::Release));
    let for_root = [release.clone(), Vec::from_iter(has_timer.then_some(Part::Program))].concat();
    let exposed: Vec<&Obstruction> = of(&paths.exposed, &for_root).collect();
    let closed: Vec<&Obstruction> = of(&paths.closed, &release).collect();
    // The remedy for an exposed directory opens it too.
    let obstructed = access::exposed_refusal(host, &exposed).or_else(|| access::closed_refusal(host, &closed));
    // A run tries a new release outside of the sandbox.
    let untrusted = untrusted(host, &denied(observed, &release));
    mark::refusal(host, &foreign).into_iter().chain(obstructed).chain(untrusted).collect()
}

/// Refuses to write these parts on each host of a cluster where [`unwritable`] does.
pub(crate) fn all_unwritable(facts: &ClusterFacts<'_>, parts: &[Part]) -> Vec<Refusal> {
    facts.members_seen().flat_map(|(member, observed)| unwritable(member, observed, parts)).collect()
}

/// Whether the user has asked to replace the file. To ask for another release is to ask that for the executables that the member has now.
fn is_asked(member: &Member, observed: &Observed, file: &ForeignFile) -> bool {
    member.is_forced(Force::Overwrite) || file.found == Found::Program && uses_linked_path(observed)
}

/// Whether the member's etcd has the path of the link to the current release.
fn uses_linked_path(observed: &Observed) -> bool {
    let etcd = observed.unit_etcd.as_ref().map(|unit| &unit.binary).or(observed.binary.as_ref());
    etcd == Some(&Releases::of_members().bin_dir.join("etcd"))
}

/// Refuses to start or stop a member whose user cannot reach its files, or may not execute its programs.
pub(super) fn unstartable(member: &Member, observed: &Observed) -> Vec<Refusal> {
    let closed = access::closed_refusal(&member.host, &Vec::from_iter(of(&observed.host.paths.closed, &[Part::Unit])));
    let untrusted = untrusted(&member.host, &denied(observed, &[Part::Unit])).filter(|_| is_watched(member, observed));
    closed.into_iter().chain(untrusted).collect()
}

/// Refuses to start a member whose user cannot reach the directory of its configuration, which role `etcd` repairs.
pub(crate) fn closed_configuration(member: &Member, observed: &Observed) -> Option<Refusal> {
    access::closed_refusal(&member.host, &Vec::from_iter(of(&observed.host.paths.closed, &[Part::Config])))
}

/// Refuses the hosts of a cluster on which the collection's unit could not start.
pub(crate) fn all_unstartable(facts: &ClusterFacts<'_>) -> Vec<Refusal> {
    let refusals = |(member, seen)| unstartable(member, seen).into_iter().chain(closed_configuration(member, seen));
    facts.members_seen().flat_map(refusals).collect()
}

/// Refuses the hosts of a cluster on which fapolicyd denies the tools of the member's release, which a restore runs outside of the sandbox.
pub(crate) fn all_untrusted_tools(facts: &ClusterFacts<'_>) -> Vec<Refusal> {
    // For the others, `unstartable` names the same programs.
    let unwatched = facts.members_seen().filter(|(member, observed)| !is_watched(member, observed));
    let refusals = unwatched.filter_map(|(member, observed)| {
        let mut paths = denied(observed, &[Part::Unit]);
        paths.retain(|path| path.starts_with(Releases::of_members().directory));
        untrusted(&member.host, &paths)
    });
    refusals.collect()
}

/// Whether fapolicyd sees what the member's unit executes.
fn is_watched(member: &Member, observed: &Observed) -> bool {
    member.unconfined || observed.host.untrusted.as_ref().is_some_and(|found| found.in_sandbox)
}

/// The programs of these parts that fapolicyd denies.
fn denied<'a>(observed: &'a Observed, parts: &'a [Part]) -> Vec<&'a PathBuf> {
    observed.host.untrusted.iter().flat_map(|found| of(&found.paths, parts)).collect()
}

/// Refuses a run that needs these denied programs. The rules come before those of the samples that deny executables.
fn untrusted(host: &str, paths: &[&PathBuf]) -> Option<Refusal> {
    let rules = paths.iter().map(|path| match path {
        _ if path.starts_with(Releases::of_members().directory) => "dir=/opt/etcd/".to_owned(),
        path => format!("path={}", path.display()),
    });
    let rules = rules.map(|object| quoted(&format!("allow perm=execute all : {object}"))).join(" ");
    let paths = non_empty(paths.iter().map(|path| path.display().to_string()))?;
    Some(refusal!(UntrustedProgram, host;
        "fapolicyd on {host} denies the execution of {}, which the member or this run needs: allow it there: \
         printf '%s\\n' {rules} >>/etc/fapolicyd/rules.d/35-quorum-etcd.rules && systemctl restart fapolicyd",
        paths.join(" and ")))
}

/// The warning about a release that is installed already where another user can change it.
pub(super) fn exposed(host: &str, observed: &Observed) -> Option<String> {
    let paths = &observed.host.paths;
    let is_linked =
        uses_linked_path(observed) && of(&paths.foreign, &[Part::Release]).all(|file| !file.path.ends_with("etcd"));
    access::exposed_refusal(host, &Vec::from_iter(of(&paths.exposed, &[Part::Release])))
        .filter(|_| is_linked)
        .map(String::from)
}

fn of<'a, T>(found: &'a [(Part, T)], parts: &[Part]) -> impl Iterator<Item = &'a T> {
    found.iter().filter(|(part, _)| parts.contains(part)).map(|(_, found)| found)
}
