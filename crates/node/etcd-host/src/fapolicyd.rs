//! Finds the programs of a member that fapolicyd would not let the user `etcd` execute. It trusts those of packages.

use crate::release::Releases;
use etcd_facts::{Part, Untrusted};
use etcd_os::{files, systemd};
use itertools::Itertools;
use std::fs;
use std::path::{Path, PathBuf};

const DIRECTORY: &str = "/etc/fapolicyd";

/// `None` if it does not run, or denies none of them.
#[must_use]
pub fn observe(etcd: Option<&Path>) -> Option<Untrusted> {
    let directory = Path::new(DIRECTORY);
    let config = fs::read_to_string(directory.join("fapolicyd.conf")).ok()?;
    if is_on(&config, "permissive") || !systemd::show("fapolicyd.service").ok()?.is_active() {
        return None;
    }
    let rules = read(["compiled.rules", "fapolicyd.rules"].map(|name| directory.join(name)));
    let lists = files::entries(directory.join("trust.d")).map(|entry| entry.path());
    let trusted = read(lists.chain([directory.join("fapolicyd.trust")]));
    let Releases { directory: releases, bin_dir } = Releases::of_members();
    let etcd = etcd.and_then(|etcd| etcd.canonicalize().ok());
    let unpackaged = etcd.filter(|etcd| etcd.starts_with(&releases) || etcd.starts_with(&bin_dir));
    let programs = [bin_dir.join("quorum-etcd")].into_iter().chain(unpackaged).map(|path| (Part::Unit, path));
    let paths = programs.chain([(Part::Release, releases.join(""))]);
    let paths: Vec<(Part, PathBuf)> =
        paths.filter(|(_, path)| denies(&rules, &trusted, &path.to_string_lossy())).collect();
    (!paths.is_empty()).then(|| Untrusted { paths, in_sandbox: is_on(&config, "allow_filesystem_mark") })
}

fn read(paths: impl IntoIterator<Item = PathBuf>) -> String {
    paths.into_iter().filter_map(|path| fs::read_to_string(path).ok()).join("\n")
}

fn is_on(config: &str, key: &str) -> bool {
    config
        .lines()
        .filter_map(|line| line.split_once('='))
        .any(|(name, value)| name.trim() == key && value.trim() == "1")
}

/// Whether a rule denies everybody the execution of this path, and no earlier one may allow it.
fn denies(rules: &str, trusted: &str, path: &str) -> bool {
    let is_trusted = trusted.lines().any(|line| line.split_whitespace().next() == Some(path));
    for (subject, object) in rules.lines().filter_map(|line| line.split_once(" : ")) {
        let subject: Vec<&str> = subject.split_whitespace().collect();
        let [decision, "perm=execute" | "perm=any", who @ ..] = subject.as_slice() else { continue };
        if !object.split_whitespace().all(|word| fits(word, path, is_trusted)) {
            continue;
        }
        if decision.starts_with("deny") && who == ["all"] {
            return true;
        }
        if decision.starts_with("allow") && who.iter().all(|word| may_be_member(word)) {
            return false;
        }
    }
    false
}

/// Whether a word of a rule's subject may apply to the user `etcd`. Numbers and sets may stand for it.
fn may_be_member(word: &str) -> bool {
    let may_be_etcd = |user: &str| user == "etcd" || user != "0" && !user.starts_with(char::is_alphabetic);
    word.strip_prefix("uid=").is_none_or(|users| users.split(',').any(may_be_etcd))
}

/// Whether a word of a rule's object may apply to the path.
fn fits(word: &str, path: &str, is_trusted: bool) -> bool {
    match word.split_once('=') {
        Some(("path", paths)) => paths.split(',').any(|named| named == path),
        Some(("dir", directories)) if directories.starts_with('/') => {
            directories.split(',').any(|above| path.starts_with(above))
        }
        Some(("trust", trust)) => (trust == "1") == is_trusted,
        Some(("ftype", types)) => types.contains("x-executable"),
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use test_case::test_case;

    const DENY: &str = "deny_log perm=execute all : all";

    #[test_case("allow perm=any uid=0 : all", "", true; "only root")]
    #[test_case("allow perm=any uid=mock trust=1 : all", "", true; "another user")]
    #[test_case("deny_audit perm=any all : ftype=text/x-perl\nallow perm=any all : all", "", false; "other files are denied")]
    #[test_case("allow perm=execute all : trust=1", "/srv/b 1 ab", true; "another trusted program")]
    #[test_case("allow perm=execute all : trust=1", "/srv/a 1 ab", false; "trusted")]
    #[test_case("allow perm=any all : ftype=text/x-shellscript", "", true; "scripts")]
    #[test_case("allow perm=execute all : path=/srv/a", "", false; "by its path")]
    #[test_case("allow perm=any uid=etcd : dir=/srv/", "", false; "by its directory")]
    fn the_first_rule_that_applies_decides(rule: &str, trusted: &str, denied: bool) {
        assert_eq!(super::denies(&format!("{rule}\n{DENY}"), trusted, "/srv/a"), denied);
        assert!(super::denies(&format!("{DENY}\n{rule}"), trusted, "/srv/a"));
        assert!(!super::denies(rule, trusted, "/srv/a"));
    }

    #[test]
    fn a_rule_after_the_denial_of_executables_does_not_count() {
        let rules =
            "deny_audit perm=execute all : ftype=application/x-executable\nallow perm=execute all : path=/srv/a";
        assert!(super::denies(rules, "", "/srv/a"));
    }
}
