//! Keeps dnf and zypper from upgrading etcd, and finds package managers at work. Unlike apt, these two read no drop-in for that.

use etcd_errors::Failure;
use etcd_os::process::{file_id, with_open};
use etcd_os::programs::{command, find, run};
use itertools::Itertools;
use std::ffi::OsStr;
use std::path::Path;

/// What a package manager has open while it changes the host.
const LOCKS: [&str; 4] =
    ["/var/lib/dpkg/lock-frontend", "/var/lib/dpkg/lock", "/var/lib/rpm/.rpm.lock", "/usr/lib/sysimage/rpm/.rpm.lock"];
const PACKAGED: [&str; 4] = ["/usr/bin/etcd", "/usr/sbin/etcd", "/usr/bin/etcdctl", "/usr/bin/etcdutl"];
const NAME: &str = r"%{NAME}\n";

/// The command lines of a package manager.
struct Manager {
    program: &'static str,
    list: &'static str,
    hold: &'static str,
    /// How rpm writes a package for `hold`.
    format: &'static str,
    release: &'static str,
    /// The next step if they fail.
    advice: &'static str,
}

const MANAGERS: [Manager; 2] = [
    Manager {
        program: "dnf",
        list: "--quiet versionlock list",
        hold: "versionlock add",
        // It refuses the name alone if the user has excluded a version.
        format: r"%{NVR}\n",
        release: "versionlock delete",
        advice: "dnf 4 needs the package python3-dnf-plugin-versionlock: install it",
    },
    Manager {
        program: "zypper",
        list: "locks",
        hold: "addlock",
        format: NAME,
        release: "removelock",
        advice: "correct that",
    },
];

impl Manager {
    fn find() -> Option<&'static Self> {
        MANAGERS.iter().find(|manager| find(manager.program).is_some())
    }

    fn call(&self, verb: &str, packages: &[String]) -> Result<String, Failure> {
        let result = run(command(self.program).args(verb.split(' ')).args(packages));
        result.unwrap_or_else(|error| Err(error.to_string())).map_err(|said| {
            let what = format!("protect the packages of etcd with {} {verb}", self.program);
            let said = said.replace('\n', " ");
            Failure::io(what, format_args!("{said}; {}, and run the same command again", self.advice))
        })
    }
}

fn ask_rpm(format: &str, selection: &[&OsStr]) -> Option<String> {
    let said = run(command("rpm").args(["--query", "--queryformat", format]).args(selection)).ok()?.ok()?;
    said.lines().last().map(str::to_owned)
}

/// The packages with this executable, or other programs of etcd, that are not on hold.
///
/// # Errors
///
/// If the package manager cannot list its holds.
pub fn missing(executable: &Path) -> Result<Vec<String>, Failure> {
    let Some(manager) = Manager::find() else { return Ok(Vec::new()) };
    let paths = PACKAGED.iter().map(Path::new).chain([executable]).filter_map(|path| path.canonicalize().ok()).unique();
    let mut packages =
        paths.filter_map(|path| ask_rpm(NAME, &["--file".as_ref(), path.as_ref()])).unique().collect_vec();
    if !packages.is_empty() {
        let held = manager.call(manager.list, &[])?;
        packages.retain(|package| entry(package, &held).is_none());
    }
    Ok(packages)
}

/// The hold of this package, as it is listed. dnf 4 lists a name together with its version, and zypper in the second column of a table.
fn entry<'a>(package: &str, listing: &'a str) -> Option<&'a str> {
    let mut words = listing.lines().flat_map(|line| line.split('|').nth(1).unwrap_or(line).split_whitespace());
    words.find(|word| {
        matches!(word.strip_prefix(package).map(str::as_bytes), Some([] | [b':', ..] | [b'-', b'0'..=b'9', ..]))
    })
}

/// Puts these packages on hold, or ends that.
///
/// # Errors
///
/// With the message of the package manager.
pub fn set(packages: &[String], holds: bool) -> Result<(), Failure> {
    let Some(manager) = Manager::find().filter(|_| !packages.is_empty()) else { return Ok(()) };
    let held = manager.call(manager.list, &[])?;
    let due = if holds {
        let free = packages.iter().filter(|package| entry(package, &held).is_none());
        free.map(|package| ask_rpm(manager.format, &[package.as_ref()]).unwrap_or_else(|| package.clone()))
            .collect_vec()
    } else {
        // By the name alone, dnf would also forget the versions that the user has excluded.
        packages.iter().filter_map(|package| entry(package, &held)).map(str::to_owned).collect_vec()
    };
    if !due.is_empty() {
        manager.call(if holds { manager.hold } else { manager.release }, &due)?;
    }
    Ok(())
}

/// The package managers that change the host now, as `dpkg (process 42)`.
#[must_use]
pub fn busy() -> Vec<String> {
    with_open(&LOCKS.iter().filter_map(|lock| file_id(Path::new(lock))).collect())
}

#[cfg(test)]
mod tests {
    use test_case::test_case;

    #[test_case("etcd-0:3.5.13-1.fc40.*\n", true; "dnf")]
    #[test_case("1 | etcd | package | (any) |\n", true; "zypper")]
    #[test_case("1 | patroni | package | (any) | needs etcd\n", false; "a comment")]
    #[test_case("!etcd-0:3.6.0-1.*\n", false; "an excluded version")]
    #[test_case("etcd-client\netcdctl\n", false; "longer names")]
    fn a_hold_of_the_user_is_recognized(listing: &str, is_held: bool) {
        assert_eq!(super::entry("etcd", listing).is_some(), is_held);
    }
}
