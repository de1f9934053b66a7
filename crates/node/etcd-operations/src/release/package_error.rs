//! Why a package manager has failed, from its output, and what to do then.

use etcd_errors::{Failure, Setting};
use etcd_host::release;

/// The cause of a failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cause {
    /// Another process uses the package manager.
    Locked,
    /// The package may not be changed.
    Held,
    /// The package sources cannot be reached.
    Network,
    /// No source has the package.
    Unknown,
    Other,
}

/// Parts of the messages of apt-get, dnf and zypper in the C locale.
const SIGNS: &[(Cause, &[&str])] = &[
    (Cause::Locked, &["Could not get lock", "System management is locked"]),
    (Cause::Held, &["Held packages were changed", "remove lock to allow"]),
    (
        Cause::Network,
        &[
            "Failed to fetch",
            "Temporary failure resolving",
            "Could not resolve",
            "Could not connect",
            "Failed to download metadata",
            "Cannot download",
            "Curl error",
            "Download (curl) error",
        ],
    ),
    (
        Cause::Unknown,
        &[
            "Unable to locate package",
            "has no installation candidate",
            "was not found",
            "Unable to find a match",
            "No match for argument",
            "There are no enabled repositories",
            "No provider of",
            "not found in package names",
        ],
    ),
];

/// A failure of a package manager.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PackageError {
    pub(crate) cause: Cause,
    /// Its own message.
    line: String,
    /// All that it has printed.
    pub(crate) output: String,
}

impl PackageError {
    /// The last line with a known cause, otherwise the problem of zypper's solver, or the last line.
    pub(crate) fn of(output: &str) -> Self {
        let lines = || output.lines().rev().map(str::trim).filter(|line| !line.is_empty());
        let known = lines().find_map(|line| {
            let (cause, _) = SIGNS.iter().find(|(_, signs)| signs.iter().any(|sign| line.contains(sign)))?;
            Some((*cause, line))
        });
        // zypper ends with a question. dnf indents this heading, and ends with the cause.
        let other = output.lines().find(|line| line.starts_with("Problem: ")).or_else(|| lines().next());
        let (cause, line) = known.unwrap_or((Cause::Other, other.unwrap_or("nothing")));
        Self { cause, line: line.to_owned(), output: output.to_owned() }
    }

    fn unknown(&self, program: &str, packages: &str) -> Failure {
        let variables = release::options(release::ARCHITECTURE).variables;
        let lines = Vec::from_iter(variables.iter().map(|(name, value)| format!("    {name}: {value}")));
        let repository =
            if program == "dnf" { "enable a repository with etcd, such as the extras of PGDG, or " } else { "" };
        let msg = format!(
            "{program} reports: {}; {repository}set {} to packages that the host's sources have; or install an official release, \
             with these lines in the inventory:\n{}",
            self.line,
            Setting::Packages,
            lines.join("\n")
        );
        Failure::io(format_args!("install {packages}"), msg)
    }

    /// The message for the user.
    pub(crate) fn failure(&self, program: &str, packages: &str) -> Failure {
        let unhold = format!("release the packages: apt-mark unhold {packages}");
        let next = match self.cause {
            Cause::Locked => "wait until the other process has ended, and run again",
            Cause::Held if program == "zypper" => {
                "find that lock with zypper locks, and remove it with zypper removelock"
            }
            Cause::Held => &unhold,
            Cause::Network => "correct the host's connection to its package sources",
            Cause::Unknown => return self.unknown(program, packages),
            Cause::Other => "correct that on the host",
        };
        let line = &self.line;
        let msg = format!("{program} reports: {line}; {next}, or set {method}", method = Setting::ArchiveMethod);
        Failure::io(format_args!("install {packages}"), msg)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case(
        "E: Could not get lock /var/lib/dpkg/lock-frontend. It is held by process 42 (apt-get)\nE: Unable to acquire the dpkg frontend lock",
        Cause::Locked, "held by process 42"; "locked"
    )]
    #[test_case(
        "E: Held packages were changed and -y was used without --allow-change-held-packages.\n",
        Cause::Held, "Held packages"; "held"
    )]
    #[test_case(
        "E: Failed to fetch http://deb/x.deb  Temporary failure resolving 'deb'\nE: Unable to fetch some archives, maybe run apt-get update?",
        Cause::Network, "resolving 'deb'"; "no network"
    )]
    #[test_case("Reading package lists...\nE: Unable to locate package etcdd\n", Cause::Unknown, "etcdd"; "unknown to apt")]
    #[test_case("No match for argument: etcdd\nError: Unable to find a match: etcdd\n", Cause::Unknown, "Error: "; "unknown to dnf")]
    #[test_case("dpkg: error\nE: Sub-process /usr/bin/dpkg returned an error code (1)\n\n", Cause::Other, "code (1)"; "another cause")]
    #[test_case(
        "Problem: 1: nothing provides 'a'\n Solution 1: do not install etcd\n\nChoose from above solutions by number or cancel [1/c/d/?] (c): c\n",
        Cause::Other, "nothing provides"; "a dependency in zypper"
    )]
    #[test_case("Error: \n Problem: conflicting requests\n  - nothing provides a\n", Cause::Other, "nothing provides"; "a dependency in dnf")]
    #[test_case("", Cause::Other, "nothing"; "no output")]
    fn the_message_has_the_line_with_the_cause(output: &str, cause: Cause, part: &str) {
        let rejection = PackageError::of(output);
        assert_eq!(rejection.cause, cause);
        let failure = rejection.failure("apt-get", "etcd-server");
        assert!(failure.msg.starts_with("cannot install etcd-server: apt-get reports: "), "{failure}");
        assert!(failure.msg.contains(part), "{failure}");
    }
}
