//! Finds executables on the host, and quotes words for a shell.
//!
//! The `PATH`, the locale and the time zone of the caller are not used: they differ between root, sudo and systemd.

use crate::log::Logged;
pub use etcd_errors::quoted;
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

/// The full path of a program.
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
    let output = command.logged().output()?;
    let [stdout, stderr] = [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes));
    Ok(if output.status.success() { Ok(stdout.into_owned()) } else { Err(stderr.trim().to_owned()) })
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
