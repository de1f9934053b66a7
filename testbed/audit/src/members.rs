//! Every member serves, with the expected release, which is also the one that its unit would start.

use crate::bed::Bed;
use crate::inventory::{Cluster, Member};
use anyhow::{Context, Result, ensure};
use serde_json::Value;
use std::collections::BTreeSet;

/// It answers, and lists exactly the members of the inventory, as voters.
pub(crate) fn serves(bed: &Bed, cluster: &Cluster, member: &Member) -> Result<()> {
    let unit = bed.on(&member.host, &["systemctl", "show", "etcd", "--property=ActiveState,UnitFileState"])?;
    let properties: BTreeSet<_> = unit.lines().collect();
    let is_enabled = properties == ["ActiveState=active", "UnitFileState=enabled"].into();
    ensure!(is_enabled || bed.is_foreign, "its unit has {properties:?}");

    let list = bed.as_root(member, &["member", "list"])?;
    let found: BTreeSet<_> = list.lines().map(voter).collect();
    let expected = cluster.members.iter().map(|member| Some((member.name(), member.urls()))).collect();
    ensure!(found == expected, "it lists other voters than the inventory:\n{list}");
    Ok(())
}

/// The name and the client URL in a line of `member list`.
fn voter(line: &str) -> Option<(String, String)> {
    match line.split(", ").collect::<Vec<_>>()[..] {
        [_, "started", name, _, url, "false"] => Some((name.to_owned(), url.to_owned())),
        _ => None,
    }
}

pub(crate) fn release(bed: &Bed, member: &Member) -> Result<()> {
    let status: Value = bed.query(member, &["endpoint", "status"])?;
    let running = status[0]["Status"]["version"].as_str().with_context(|| format!("no version in {status}"))?;
    let expected = member.version.clone().map_or_else(|| bed.series(&member.host), Ok)?;
    ensure!(format!("{running}.").starts_with(&format!("{expected}.")), "it runs {running}, not {expected}");

    let start = bed.on(&member.host, &["systemctl", "show", "etcd", "--property=ExecStart,NeedDaemonReload"])?;
    ensure!(start.contains("NeedDaemonReload=no"), "systemd has not read its current unit");
    let program = start.split(' ').find_map(|word| word.strip_prefix("path=")).context("its unit has no ExecStart")?;
    let version = bed.on(&member.host, &[program, "--version"])?;
    let next = version.lines().find_map(|line| line.strip_prefix("etcd Version: ")).unwrap_or(&version);
    ensure!(next == running, "it runs {running}, and its unit would start {next}");
    Ok(())
}

/// apt keeps the installed version of the package, unless the inventory lets it go.
pub(crate) fn holds(bed: &Bed, member: &Member) -> Result<()> {
    // Without the repositories, whose lists take seconds to read, and without replacing apt's cache of them.
    let sources = ["-oDir::Etc::SourceList=/dev/null", "-oDir::Etc::SourceParts=/dev/null"];
    let caches = ["-oDir::Cache::pkgcache=", "-oDir::Cache::srcpkgcache="];
    let policy = bed.on(&member.host, &[&["apt-cache", "policy", "etcd-server"][..], &sources, &caches].concat())?;
    let Some(installed) = policy.lines().find(|line| line.starts_with(" *** ")) else { return Ok(()) };
    ensure!(installed.ends_with(" 30000") == (member.holds_packages != Some(false)), "apt says:\n{policy}");
    Ok(())
}
