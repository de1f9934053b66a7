//! Units with `BindsTo=` for the member. systemd stops them with it in every job mode, and does not start them with it.
//!
//! Their names wait in a file, because another task or run may start the member. After a boot, systemd decides what runs.

use ansible_protocol::Failure;
use etcd_host::files::{existing, remove, write_atomic};
use etcd_host::systemd::{self, systemctl};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// The units that stop with a unit which systemd stops by itself.
const FOLLOWERS: &str = "--property=BoundBy,RequiredBy,RequisiteOf,ConsistsOf";

/// The file for a member's unit. It is outside of that unit's runtime directory, which goes with each stop.
fn record(member: &str) -> PathBuf {
    Path::new("/run").join(format!("quorum-etcd.{}.bound", member.trim_end_matches(".service")))
}

fn read(record: &Path) -> Result<BTreeSet<String>, Failure> {
    let text = existing(std::fs::read_to_string(record))
        .map_err(|error| Failure::io(format_args!("read {}", record.display()), error))?;
    Ok(text.unwrap_or_default().lines().map(ToOwned::to_owned).collect())
}

/// Records the running units that would stop with `unit`. That is the `member`'s unit, or the one from before a takeover.
pub(super) fn remember(
    member: &str,
    unit: &str,
    systemctl: &mut impl FnMut(&[&str]) -> Result<String, Failure>,
) -> Result<(), Failure> {
    let mut running = BTreeSet::new();
    let mut candidates = names(&systemctl(&["show", unit, "--property=BoundBy"])?);
    while let Some(name) = candidates.pop() {
        if !running.contains(&name) && systemd::show(&name)?.is_running() {
            candidates.extend(names(&systemctl(&["show", &name, FOLLOWERS])?));
            running.insert(name);
        }
    }
    if running.is_empty() {
        return Ok(());
    }
    let path = record(member);
    running.extend(read(&path)?);
    write_atomic(&path, Vec::from_iter(running).join("\n").as_bytes(), None, 0o644)
        .map_err(|error| Failure::io(format_args!("write {}", path.display()), error))
}

/// Stops `unit`. Those that require it keep running, and those that are bound to it are recorded.
pub(super) fn stop(member: &str, unit: &str) -> Result<(), Failure> {
    remember(member, unit, &mut systemctl)?;
    systemctl(&["stop", systemd::ALONE, unit]).map(drop)
}

/// Starts the recorded units, once the member serves. Returns warnings, because the member does not depend on them.
pub(super) fn resume(member: &str) -> Vec<String> {
    let path = record(member);
    let units = match read(&path) {
        Ok(units) if units.is_empty() => return Vec::new(),
        Ok(units) => units,
        Err(failure) => return vec![failure.msg],
    };
    let mut warnings: Vec<String> = units.iter().filter_map(|unit| start(unit)).collect();
    warnings.extend(existing(remove(&path)).err().map(|error| format!("cannot delete {}: {error}", path.display())));
    warnings
}

/// Returns a warning. It does not wait, because an application may need members that start later.
fn start(unit: &str) -> Option<String> {
    let failure = systemctl(&["start", "--no-block", unit]).err()?;
    Some(format!("{unit} has stopped with the member, and was not started again: {}", failure.msg))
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
