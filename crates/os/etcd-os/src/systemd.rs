//! Queries systemd with systemctl, which also works on hosts without a D-Bus daemon.

mod drop_ins;
mod unread;

pub use drop_ins::{DIRECTORIES, drop_ins, is_own_drop_in};

use crate::files::{existing, sync_dir};
use crate::log::Logged;
use crate::programs::{command, run};
use etcd_errors::{Failure, Fault};
pub use etcd_facts::Unit;
use etcd_facts::clock;
use itertools::Itertools;
use std::collections::{BTreeMap, HashMap};
use std::io;
use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};

const PROPERTIES: &str = "--property=Id,LoadState,ActiveState,SubState,UnitFileState,FragmentPath,DropInPaths,NeedDaemonReload,MainPID,User,Result,InvocationID,ExecMainStartTimestamp,ExecMainStartTimestampMonotonic";
/// The option of `systemctl stop` that leaves the units running which require the stopped one. No later start would bring them back.
pub const ALONE: &str = "--job-mode=ignore-requirements";
/// The directory of the host's own units.
pub const UNITS: &str = "/etc/systemd/system";
/// The oldest version that knows all directives without which our units fail.
pub const OLDEST: u32 = 239;

/// A second in microseconds.
const SECOND: u64 = 1_000_000;

/// Reads the state of a unit. For a unit that does not exist, `load_state` is `not-found`.
///
/// # Errors
///
/// Fails with kind `io` if systemd cannot be queried.
pub fn show(unit: &str) -> Result<Unit, Failure> {
    Ok(observe(&properties(&[unit])?))
}

/// Like [`show`] for several units, with one call of systemctl. The result has an entry for each name.
///
/// # Errors
///
/// Fails with kind `io` if systemd cannot be queried.
pub fn show_all(units: &[&str]) -> Result<BTreeMap<String, Unit>, Failure> {
    // Without a unit, systemctl would show the manager.
    if units.is_empty() {
        return Ok(BTreeMap::new());
    }
    Ok(parse_all(units, &properties(units)?))
}

/// The value of a property that [`Unit`] lacks. Several names with commas give a line each.
pub fn property(unit: &str, name: &str) -> Result<String, Failure> {
    Ok(systemctl(&["show", unit, &format!("--property={name}"), "--value"])?.trim().to_owned())
}

/// The files from which a unit gets variables.
pub fn environment_files(unit: &str) -> Result<Vec<PathBuf>, Failure> {
    let listed = property(unit, "EnvironmentFiles")?;
    Ok(listed.lines().filter_map(|line| Some(line.rsplit_once(" (")?.0.into())).collect())
}

/// Its version. `None` without systemd.
#[must_use]
pub fn version() -> Option<u32> {
    run(command("systemctl").arg("--version")).ok()?.ok()?.split_whitespace().nth(1)?.parse().ok()
}

fn properties(units: &[&str]) -> Result<String, Failure> {
    // Old versions reject the option, or ignore it. They print whole seconds.
    systemctl(&[&["show"], units, &[PROPERTIES, "--timestamp=us+utc"]].concat())
        .or_else(|_| systemctl(&[&["show"], units, &[PROPERTIES]].concat()))
}

/// systemctl prints one paragraph for each unit, in the given order. The `Id` of an alias is not its name.
fn parse_all(units: &[&str], text: &str) -> BTreeMap<String, Unit> {
    let mut paragraphs = text.split("\n\n");
    units.iter().map(|unit| ((*unit).to_owned(), observe(paragraphs.next().unwrap_or_default()))).collect()
}

fn observe(properties: &str) -> Unit {
    let mut unit = parse(properties);
    unit.need_daemon_reload |= unread::has_files(Path::new("/"), &unit);
    unit
}

fn parse(text: &str) -> Unit {
    let values: HashMap<&str, &str> = text.lines().filter_map(|line| line.split_once('=')).collect();
    let get = |name: &str| values.get(name).copied().unwrap_or_default().to_owned();
    Unit {
        name: get("Id"),
        load_state: get("LoadState"),
        active_state: get("ActiveState"),
        sub_state: get("SubState"),
        unit_file_state: get("UnitFileState"),
        fragment_path: get("FragmentPath"),
        drop_in_paths: get("DropInPaths").split_whitespace().map(PathBuf::from).collect(),
        need_daemon_reload: get("NeedDaemonReload") == "yes",
        main_pid: get("MainPID").parse().unwrap_or(0),
        user: get("User"),
        invocation_id: get("InvocationID"),
        result: get("Result"),
        started_at: started_at(&get("ExecMainStartTimestamp"), || {
            Some(booted_at()? + get("ExecMainStartTimestampMonotonic").parse::<u64>().ok()?)
        }),
        error: None,
    }
}

/// Converts `Sat 2026-11-21 01:04:47.123456 UTC` to microseconds since the Unix epoch. 0 if there is no time. A missing
/// fraction comes from `estimate`, unless that is far from the second.
fn started_at(text: &str, estimate: impl FnOnce() -> Option<u64>) -> u64 {
    let stamp = text.split_once(' ').map_or("", |(_, rest)| rest).trim_end_matches(" UTC").trim();
    let time = clock::read(&format!("{stamp}Z")).and_then(|time| u64::try_from(time.as_microsecond()).ok());
    let Some(start) = time else { return 0 };
    if stamp.contains('.') {
        return start;
    }
    let near = estimate().filter(|time| (start..start + 2 * SECOND).contains(time));
    near.map_or(start, |time| time.min(start + SECOND - 1))
}

/// The time of the boot, in microseconds since the Unix epoch. It is up to 10 ms late.
pub fn booted_at() -> Option<u64> {
    let uptime = std::fs::read_to_string("/proc/uptime").ok()?;
    let hundredths: u64 = uptime.split(' ').next()?.replace('.', "").parse().ok()?;
    let now = u64::try_from(SystemTime::now().duration_since(UNIX_EPOCH).ok()?.as_micros()).ok()?;
    now.checked_sub(hundredths * (SECOND / 100))
}

/// Runs systemctl, and returns its output. What it enables or disables is on the disk afterwards.
///
/// # Errors
///
/// Fails with kind `io` and the error output of systemctl.
pub fn systemctl(arguments: &[&str]) -> Result<String, Failure> {
    let mut systemctl = command("systemctl");
    // A unit's file replaces the init script of a package. To enable that too, Debian would reload systemd twice more.
    if let ["enable", .., unit] = arguments
        && Path::new(UNITS).join(unit).with_extension("service").is_file()
    {
        systemctl.env("SYSTEMCTL_SKIP_SYSV", "1");
    }

    let output = run(systemctl.args(arguments).args(["--no-pager", "--no-ask-password"]))
        .map_err(|error| Failure::io("run systemctl, which manages the member", error))?
        .map_err(|said| {
            let words = arguments.iter().filter(|word| !word.starts_with("--")).join(" ");
            Failure::new(Fault::Io, format!("systemctl {words} failed: {}", said.replace('\n', " ")))
        })?;
    if matches!(arguments.first(), Some(&("enable" | "disable"))) {
        sync_links(Path::new(UNITS)).map_err(|error| Failure::io(format_args!("sync {UNITS}"), error))?;
    }
    Ok(output)
}

/// Syncs the directories with the links that enable units, which systemctl does not do.
fn sync_links(units: &Path) -> io::Result<()> {
    for entry in std::fs::read_dir(units)? {
        let path = entry?.path();
        if path.extension().is_some_and(|extension| extension == "wants" || extension == "requires") {
            // systemctl deletes one that has become empty.
            existing(sync_dir(&path))?;
        }
    }
    sync_dir(units)
}

/// Checks whether systemd accepts a time for `OnCalendar` of a timer. Without `systemd-analyze`, every time is accepted.
///
/// # Errors
///
/// Returns the error message of systemd.
pub fn read_calendar(time: &str) -> Result<(), String> {
    match run(command("systemd-analyze").args(["calendar", "--", time]).env("SYSTEMD_COLORS", "0")) {
        Ok(Err(said)) => Err(said.replace('\n', " ")),
        _ => Ok(()),
    }
}

/// When an `OnCalendar` expression elapses next, in UTC, such as `2027-01-10 03:00:00`. `None` if it never does.
///
/// # Errors
///
/// If systemd cannot tell.
pub fn next_elapse(time: &str) -> Result<Option<String>, Failure> {
    let failure = |cause: &dyn std::fmt::Display| Failure::io("read the schedule with systemd-analyze", cause);
    let said = run(command("systemd-analyze").args(["calendar", "--", time]).env("SYSTEMD_COLORS", "0"));
    let said = said.map_err(|error| failure(&error))?.map_err(|said| failure(&said))?;

    // A second line has it in UTC, unless that is the host's zone.
    let mut times = said.lines().skip_while(|line| !line.contains("Next elapse:"));
    Ok(times.find_map(|line| Some(line.split_once(": ")?.1.strip_suffix(" UTC")?.split_once(' ')?.1.to_owned())))
}

/// The last log lines of one run of a unit, selected by its invocation ID. The journal does not know the invocation ID
/// of processes that exited immediately. In that case, returns the last run with any output. Empty if the journal
/// cannot be read.
#[must_use]
pub fn journal_of_run(unit: &str, invocation_id: &str, lines: usize) -> Vec<String> {
    let lines = lines.to_string();
    if invocation_id.is_empty() {
        return journalctl(&["--unit", unit, "--lines", &lines]);
    }
    // The last lines may not be written yet. The time limit applies if the journal's disk hangs.
    let _ = command("timeout").args(["10", "journalctl", "--sync"]).logged().output();
    let found = journalctl(&["--lines", &lines, &format!("_SYSTEMD_INVOCATION_ID={invocation_id}")]);
    if found.is_empty() { last_run(unit, journalctl(&["--unit", unit, "--lines", &lines])) } else { found }
}

/// The lines of the last run whose processes have written something, or else of the last run. Lines of systemd contain
/// the name of the unit or, in old versions, a verb and its description. Each run starts with one.
fn last_run(unit: &str, lines: Vec<String>) -> Vec<String> {
    let service = format!("{}.service", unit.trim_end_matches(".service"));
    let is_start = |line: &String| line.starts_with("Starting ") && line.ends_with("...");
    let mut runs = lines.chunk_by(|_, next| !is_start(next));
    let verbs = ["Starting ", "Started ", "Stopping ", "Stopped ", "Failed to start "];
    let is_systemd = |line: &String| line.contains(&service) || verbs.iter().any(|verb| line.starts_with(verb));
    let last_that_speaks = runs.clone().rfind(|run| !run.iter().all(is_systemd));
    last_that_speaks.or_else(|| runs.next_back()).unwrap_or_default().to_vec()
}

fn journalctl(arguments: &[&str]) -> Vec<String> {
    let output =
        command("journalctl").args(["--output", "cat", "--no-pager", "--quiet"]).args(arguments).logged().output();
    let stdout = output.map(|output| output.stdout).unwrap_or_default();
    String::from_utf8_lossy(&stdout).lines().map(ToOwned::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_what_systemctl_shows() {
        let unit = parse(
            "Id=etcd.service\nLoadState=loaded\nActiveState=active\nSubState=running\nUnitFileState=enabled\n\
             FragmentPath=/etc/systemd/system/etcd.service\nNeedDaemonReload=no\nMainPID=42\n\
             ExecMainStartTimestamp=Sat 2026-11-21 01:04:47.000123 UTC\n",
        );
        assert!(unit.is_active() && unit.is_enabled() && !unit.need_daemon_reload);
        assert_eq!((unit.main_pid, unit.started_at), (42, 1_795_223_087_000_123));
    }

    #[test]
    fn whole_seconds_of_an_old_systemd_get_their_fraction_from_the_monotonic_clock() {
        let (text, second) = ("Sat 2026-11-21 01:04:47 UTC", 1_795_223_087_000_000);
        assert_eq!(started_at(text, || Some(second + 250_000)), second + 250_000);
        assert_eq!(started_at(text, || Some(second + SECOND + 5000)), second + SECOND - 1);
        // The clock was set since then.
        assert_eq!(started_at(text, || Some(second + 60 * SECOND)), second);
        assert_eq!(started_at(text, || None), second);
        assert!(booted_at().is_some());
    }

    #[test]
    fn the_last_run_that_has_said_anything_is_told() {
        let first = ["Starting etcd.service - etcd...", "old"];
        let second = ["Starting etcd.service - etcd...", "in use", "etcd.service: Failed with result 'exit-code'."];
        let third = ["Starting etcd.service - etcd...", "Stopping etcd.service - etcd..."];
        let lines = |runs: &[&[&str]]| runs.concat().iter().map(|line| (*line).to_owned()).collect::<Vec<_>>();
        assert_eq!(last_run("etcd", lines(&[&first, &second, &third])), lines(&[&second]));
        assert_eq!(last_run("etcd.service", lines(&[&third, &third])), lines(&[&third]));
        assert!(last_run("etcd", Vec::new()).is_empty());
        let old = ["Starting etcd member a...", "in use", "Failed to start etcd member a."];
        let silent = ["Starting etcd member a...", "Stopped etcd member a."];
        assert_eq!(last_run("etcd", lines(&[&first, &old, &silent])), lines(&[&old]));
    }

    #[test]
    fn several_units_are_matched_by_their_order() {
        let units =
            parse_all(&["b.timer", "alias.service"], "Id=b.timer\nActiveState=active\n\nMainPID=7\nId=a.service\n");
        assert!(units["b.timer"].is_active() && !units["alias.service"].is_active());
        assert_eq!((units["b.timer"].main_pid, units["alias.service"].main_pid), (0, 7));
    }

    #[test]
    fn an_absent_unit_is_not_running() {
        let unit =
            parse("Id=etcd.service\nLoadState=not-found\nActiveState=inactive\nMainPID=0\nExecMainStartTimestamp=\n");
        assert!(!unit.is_running() && !unit.is_enabled() && unit.started_at == 0);
    }
}
