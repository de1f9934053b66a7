//! Finds executables on the host, and quotes words for a shell.
//!
//! The `PATH`, the locale and the time zone of the caller are not used: they differ between root, sudo and systemd.

use crate::release::Releases;
use crate::unit_file;
pub use etcd_advice::quoted;
use etcd_config::version::Version;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The directories to search, in this order.
const DIRECTORIES: &str = "/usr/local/bin:/usr/bin:/bin:/usr/local/sbin:/usr/sbin:/sbin";
/// The environment variable that replaces them, for hosts that keep their programs elsewhere.
const OVERRIDE: &str = "QUORUM_ETCD_PATH";

/// The directories to search, in the format of `PATH`.
#[must_use]
pub fn search_path() -> OsString {
    std::env::var_os(OVERRIDE).filter(|path| !path.is_empty()).unwrap_or_else(|| DIRECTORIES.into())
}

/// The directories to search, in this order.
#[must_use]
pub fn directories() -> Vec<PathBuf> {
    std::env::split_paths(&search_path()).filter(|directory| directory.is_absolute()).collect()
}

/// The full path of a program. For etcd itself, use [`etcd`].
#[must_use]
pub fn find(program: &str) -> Option<PathBuf> {
    if program.contains('/') {
        return Path::new(program).is_file().then(|| PathBuf::from(program));
    }
    directories().into_iter().map(|directory| directory.join(program)).find(|file| file.is_file())
}

/// A command for a program of the host. It is looked up in [`directories`], and prints English text and times in UTC.
#[must_use]
pub fn command(program: &str) -> Command {
    let mut command = Command::new(find(program).unwrap_or_else(|| program.into()));
    command.env("PATH", search_path()).env("LC_ALL", "C").env("TZ", "UTC");
    command
}

/// Runs a command. Returns its output or, if it fails, its trimmed error output.
///
/// # Errors
///
/// Fails if it cannot be started.
pub fn run(command: &mut Command) -> std::io::Result<Result<String, String>> {
    let output = command.output()?;
    let [stdout, stderr] = [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes));
    Ok(if output.status.success() { Ok(stdout.into_owned()) } else { Err(stderr.trim().to_owned()) })
}

/// The full path of the member's etcd. A name without a path stands for the first of these that has that name: the
/// release that this collection has installed, the executable in the member's unit, and one in [`directories`].
#[must_use]
pub fn etcd(binary: &str) -> Option<PathBuf> {
    select(binary, &Releases::of_members(), Path::new(unit_file::PATH))
}

fn select(binary: &str, releases: &Releases, unit: &Path) -> Option<PathBuf> {
    let in_unit = std::fs::read_to_string(unit).ok().and_then(|text| unit_file::executable(&text));
    let mut known = releases.linked_etcd().into_iter().chain(in_unit);
    known.find(|path| path.file_name() == Some(binary.as_ref()) && path.is_file()).or_else(|| find(binary))
}

/// The etcd that members use, if `bin_dir` has one. A name without a path is looked up in the usual directories.
#[must_use]
pub fn used(binary: &str, bin_dir: &Path) -> PathBuf {
    if binary.contains('/') {
        return PathBuf::from(binary);
    }
    let own = bin_dir.join("etcd");
    let mut paths = directories().into_iter().map(|directory| directory.join(binary));
    paths.find(|path| *path == own || path.is_file()).unwrap_or_else(|| PathBuf::from(binary))
}

/// The version of an etcd executable. `None` if its output has none. This takes about 15 ms.
#[must_use]
pub fn etcd_version(binary: &Path) -> Option<Version> {
    let output = Command::new(binary).arg("--version").env_clear().output().ok()?;
    Version::from_output(&String::from_utf8_lossy(&output.stdout))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]
        #[test]
        fn a_shell_reads_quoted_words_as_they_were(words in prop::collection::vec("[^\0]{0,12}", 1..4)) {
            let line: Vec<String> = words.iter().map(|word| quoted(word)).collect();
            let script = format!("printf '%s\\0' {}", line.join(" "));
            let output = Command::new("/bin/sh").args(["-c", &script]).output().unwrap();
            let wanted: String = words.iter().map(|word| format!("{word}\0")).collect();
            prop_assert_eq!(String::from_utf8(output.stdout).unwrap(), wanted);
        }
    }

    #[test]
    fn the_first_directory_of_the_search_path_counts() {
        let directory = tempfile::tempdir().unwrap();
        assert_eq!(used("/srv/etcd", directory.path()), Path::new("/srv/etcd"));
        // Every host has a shell before a directory that is not searched.
        assert_eq!(used("sh", directory.path()), find("sh").unwrap());
        assert_eq!(used("no-such-etcd", directory.path()), Path::new("no-such-etcd"));
    }

    #[test]
    fn a_member_keeps_the_etcd_of_its_unit_until_a_release_is_installed() {
        let scratch = tempfile::tempdir().unwrap();
        let place = |path: &str| scratch.path().join(path);
        let releases = Releases { directory: place("opt"), bin_dir: place("bin") };
        for file in ["elsewhere/etcd", "elsewhere/sh", "bin/etcd", "opt/3.6.1/etcd"] {
            std::fs::create_dir_all(place(file).parent().unwrap()).unwrap();
            std::fs::write(place(file), "").unwrap();
        }
        let selected = |binary: &str, in_unit: &str| {
            let text = format!("[Service]\nExecStart={} --config-file x\n", place(in_unit).display());
            std::fs::write(place("unit"), text).unwrap();
            select(binary, &releases, &place("unit"))
        };
        // Neither a second executable nor the search path counts.
        assert_eq!(selected("etcd", "elsewhere/etcd"), Some(place("elsewhere/etcd")));
        assert_eq!(selected("sh", "elsewhere/sh"), Some(place("elsewhere/sh")));
        assert_eq!(selected("/bin/sh", "elsewhere/sh"), Some("/bin/sh".into()));
        assert_eq!(selected("sh", "elsewhere/etcd"), find("sh"));
        assert_eq!(selected("sh", "deleted/sh"), find("sh"));
        let release = Version::new(3, 6, 1);
        releases.switch(release).unwrap();
        releases.link_programs(release).unwrap();
        assert_eq!(selected("etcd", "elsewhere/etcd"), Some(place("bin/etcd")));
    }

    #[test]
    fn programs_get_a_fixed_path_locale_and_time_zone() {
        let output = command("sh").args(["-c", "echo $PATH $LC_ALL; date +%Z"]).output().unwrap();
        assert_eq!(String::from_utf8(output.stdout).unwrap(), format!("{DIRECTORIES} C\nUTC\n"));
    }

    #[test]
    fn plain_words_stay_as_they_are() {
        assert_eq!(quoted("10.10.10.11,fd00::1"), "10.10.10.11,fd00::1");
        assert_eq!(quoted("etcd_init=existing"), "etcd_init=existing");
        assert_eq!(quoted(r#"{"a":["b"]}"#), r#"'{"a":["b"]}'"#);
    }
}
