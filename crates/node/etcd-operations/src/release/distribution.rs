//! What differs between distributions: the names of etcd's packages, and the release that they have.

use etcd_config::version::{KNOWN, Version};
use etcd_errors::{Failure, refused};
use etcd_host::release;

/// The packages of Debian and Ubuntu, which are the default of `etcd_packages`.
pub(crate) const DEBIAN: &[&str] = &["etcd-server", "etcd-client"];
/// The packages of Fedora and Enterprise Linux.
pub(crate) const FEDORA: &[&str] = &["etcd"];
/// The packages of openSUSE.
pub(crate) const SUSE: &[&str] = &["etcd", "etcdctl", "etcdutl"];

/// The packages to install. Debian's names stand for the distribution's `own`, unless they are installed.
pub(crate) fn packages<'a>(names: &'a [String], own: &[&'a str], has: impl Fn(&str) -> bool) -> Vec<&'a str> {
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    if names == DEBIAN && own != DEBIAN && !names.iter().all(|name| has(name)) { own.to_vec() } else { names }
}

/// The version of etcd in the output of `apt-get --simulate install`.
pub(crate) fn offered_by_apt(simulation: &str) -> Option<Version> {
    let line = simulation.lines().find_map(|line| line.strip_prefix("Inst etcd-server "))?;
    upstream(line.split_once('(')?.1)
}

/// The version of etcd in dnf's table, whose rows begin with name, architecture and version. A long column continues in the next line.
pub(crate) fn offered_by_dnf(simulation: &str) -> Option<Version> {
    upstream(simulation.split_once("\n etcd ")?.1.split_whitespace().nth(1)?)
}

/// The version of etcd in the output of `zypper --xmlout install --dry-run`.
pub(crate) fn offered_by_zypper(simulation: &str) -> Option<Version> {
    upstream(simulation.split_once(r#" name="etcd" edition=""#)?.1)
}

/// The text begins with the version of a package, which may have an epoch before that of etcd, and a revision after it.
fn upstream(text: &str) -> Option<Version> {
    text.split([' ', '+', '-', '~', '^']).next()?.rsplit(':').next()?.parse().ok()
}

/// Refuses a release that is too old. `subject` is the start of the message.
pub(crate) fn refuse_old(subject: &str, version: Option<Version>) -> Result<(), Failure> {
    let Some(version) = version.filter(|version| version.series() < KNOWN.oldest) else { return Ok(()) };
    let (major, minor) = KNOWN.oldest;
    Err(refused!(VersionTooOld as VersionGate, options = release::options(release::ARCHITECTURE);
        "{subject} etcd {version}, and members need {major}.{minor} or newer: install an official release with \
         {options}, or better put these variables into the inventory"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case(DEBIAN, FEDORA, false, &["etcd"]; "the default")]
    #[test_case(DEBIAN, FEDORA, true, DEBIAN; "installed under these names")]
    #[test_case(&["etcd-server=3.5*"], SUSE, false, &["etcd-server=3.5*"]; "other names")]
    fn the_default_means_the_packages_of_the_distribution(names: &[&str], own: &[&str], has: bool, wanted: &[&str]) {
        let names: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
        assert_eq!(packages(&names, own, |_| has), wanted);
    }

    #[test_case("Inst etcd-client (3.5.16-4 x)\nInst etcd-server (3.3.25+dfsg-7ubuntu0.22.04.2 Ubuntu:22.04/jammy [amd64])", true; "of Ubuntu 22.04")]
    #[test_case("Inst etcd-server [3.3.25-1] (1:3.4.23-4+b4 Debian:12 [arm64])", false; "of Debian 12")]
    #[test_case("Inst other (1.0.0 x)", false; "unknown")]
    fn packages_that_are_too_old_are_refused(simulation: &str, refused: bool) {
        let failure = refuse_old("the packages have", offered_by_apt(simulation)).err();
        assert_eq!(failure.is_some_and(|failure| failure.msg.contains("-e etcd_install_method=archive")), refused);
    }
}
