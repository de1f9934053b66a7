//! Units with `BindsTo=` for the member. systemd stops them with it in every job mode, and does not start them with it.
//!
//! Their names wait in a file, because another task or run may start the member. After a boot, systemd decides what runs.

use etcd_errors::{Failure, listed};
use etcd_os::files::{existing, read_parsed, remove, unwritten, write_public};
use etcd_os::programs;
use etcd_os::systemd::{self, Unit, systemctl};
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The units that stop with a unit which systemd stops by itself.
const FOLLOWERS: &str = "--property=BoundBy,RequiredBy,RequisiteOf,ConsistsOf";
/// How many seconds to wait for them. systemd goes on afterwards, because an application may need members that start later.
const PATIENCE: &str = "10";

/// Units by name, and whether each is enabled.
pub(super) type Units = BTreeMap<String, bool>;

#[derive(Debug, Default, Serialize, Deserialize)]
struct Record {
    units: Units,
    /// Whether a run has started the member since. If the operator has, the units are left to them too.
    is_due: bool,
}

impl Record {
    /// It is outside of the runtime directory of the member's unit, which goes with each stop.
    fn path(member: &str) -> PathBuf {
        Path::new("/run").join(format!("quorum-etcd.{}.bound", member.trim_end_matches(".service")))
    }

    fn read(member: &str) -> Result<Option<Self>, Failure> {
        let path = Self::path(member);
        read_parsed(&path, |text| serde_json::from_str(text))
            .map_err(|error| Failure::io("read the bound units", format!("{error}; delete that file")))
    }

    /// Without units, there is no file.
    fn write(&self, member: &str) -> Result<(), Failure> {
        let path = Self::path(member);
        if self.units.is_empty() {
            return existing(remove(&path)).map(drop).map_err(|error| unwritten(&path, error));
        }
        write_public(&path, serde_json::json!(self).to_string())
    }
}

/// The running units that would stop with this one.
pub(super) fn observe(unit: &str) -> Result<Units, Failure> {
    let mut running = Units::new();
    let mut candidates = names(&systemctl(&["show", unit, "--property=BoundBy"])?);
    while let Some(name) = candidates.pop() {
        let candidate = systemd::show(&name)?;
        if candidate.is_running() && running.insert(name.clone(), candidate.is_enabled()).is_none() {
            candidates.extend(names(&systemctl(&["show", &name, FOLLOWERS])?));
        }
    }
    Ok(running)
}

/// The warning before a stop.
pub(super) fn warning(host: &str, units: &Units) -> Option<String> {
    let names = listed(&Vec::from_iter(units.keys().map(String::as_str)));
    (!units.is_empty()).then(|| {
        format!("with the member on {host}, systemd stops {names} (BindsTo=); the run that starts the member undoes that, and systemctl start does not")
    })
}

/// Records the units before `unit` stops. That is the `member`'s unit, or the one from before a takeover.
pub(super) fn remember(member: &str, unit: &Unit) -> Result<(), Failure> {
    let mut units = observe(&unit.name)?;
    match Record::read(member)? {
        Some(earlier) if earlier.is_due || !unit.is_active() => units.extend(earlier.units),
        None if units.is_empty() => return Ok(()),
        _ => {}
    }
    Record { units, is_due: false }.write(member)
}

/// Notes that a run starts the member. A failure must not keep the member down; `resume` then names the units.
pub(super) fn mark_due(member: &str) {
    if let Ok(Some(record)) = Record::read(member) {
        let _ = Record { is_due: true, ..record }.write(member);
    }
}

/// Starts the recorded units, once the member serves. Returns a warning, also for a failure, because the member does not depend on them.
pub(super) fn resume(host: &str, member: &str) -> Option<String> {
    let warning = settle(member).unwrap_or_else(|failure| Some(failure.msg))?;
    // Ansible prints a warning without its host, and the same one only once.
    Some(format!("on {host}, {warning}"))
}

fn settle(member: &str) -> Result<Option<String>, Failure> {
    let Some(record) = Record::read(member)? else { return Ok(None) };
    let mut stopped = Vec::new();
    for (name, was_enabled) in &record.units {
        let unit = systemd::show(name)?;
        // The operator may have disabled it since.
        if !unit.is_running() && (unit.is_enabled() || !was_enabled) {
            stopped.push(name.as_str());
        }
    }
    let warning = (!stopped.is_empty()).then(|| start(&stopped, record.is_due));
    Record::default().write(member)?;
    Ok(warning)
}

/// Starts them if that is due, and says what has happened.
fn start(units: &[&str], is_due: bool) -> String {
    let cause = format!("{} had stopped with the member (BindsTo=)", listed(units));
    let words = units.iter().copied().map(programs::quoted).join(" ");
    if !is_due {
        return format!("{cause}, which was then started outside of a run: if needed, run systemctl start {words}");
    }
    let mut command = programs::command("timeout");
    match programs::run(command.args([PATIENCE, "systemctl", "start", "--no-ask-password"]).args(units)) {
        Ok(Ok(_)) => format!("{cause}, and started again"),
        _ => format!("{cause}, and did not start again within {PATIENCE} s: see systemctl status {words}"),
    }
}

/// The units in the output of `systemctl show`, which quotes a name with a backslash.
fn names(properties: &str) -> Vec<String> {
    let values = properties.lines().filter_map(|line| Some(line.split_once('=')?.1));
    values.flat_map(str::split_whitespace).map(|name| name.trim_matches('"').replace(r"\\", r"\")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_come_from_all_properties_without_their_quotes() {
        let shown = "RequiredBy=a.service \"pg@15\\\\x2dmain.service\"\nBoundBy=\nConsistsOf=b.socket\n";
        assert_eq!(names(shown), ["a.service", r"pg@15\x2dmain.service", "b.socket"]);
    }
}
