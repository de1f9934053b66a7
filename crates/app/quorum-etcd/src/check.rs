//! The program `etcd-check`: a member's unit runs it before each start (`ExecStartPre`), also at boot, and starts etcd only if it
//! succeeds.
//!
//! It compares the data directory with the host's record of its member ([`etcd_host::own`]). If they differ, the start fails with one line
//! for the journal, and systemd tries again, so a member whose disk is mounted late starts by itself. Without a record there is nothing to
//! compare, because the host is about to create or join a cluster.

use clap::Parser;
use etcd_config::file;
use etcd_errors::Playbook;
use etcd_host::own::{self, Contradiction, MARK};
use etcd_local::datadir;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

/// The program's name, on which the multi-call executable dispatches.
pub const NAME: &str = "etcd-check";

/// Checks that a member starts with its own data
#[derive(Parser)]
#[command(name = NAME, version, after_help = "Exit codes: 0 it may start; 1 it may not; 2 wrong arguments.")]
struct Arguments {
    /// etcd's configuration; the member's record is in the same directory
    #[arg(long, value_name = "FILE")]
    config_file: PathBuf,
}

/// Runs the program with its command-line arguments.
pub fn main(words: impl Iterator<Item = OsString>) -> ExitCode {
    let arguments = Arguments::parse_from(std::iter::once(NAME.into()).chain(words));
    crate::exit_code(check(&arguments.config_file).map_err(|problem| format!("{MARK}{problem}")))
}

/// The reason why etcd must not start, with the next step.
fn check(config_file: &Path) -> Result<(), String> {
    let (name, record_file) = (config_file.display(), own::path(config_file));
    let text = std::fs::read_to_string(config_file).map_err(|error| format!("{name}: {error}"))?;
    let config = file::parse(&text).map_err(|error| format!("{name}: {error}"))?;
    let place = |key: &str| config.get(key).and_then(|value| value.as_str()).map(PathBuf::from);
    let Some(data_dir) = place("data-dir") else {
        return Err(format!("{name} has no data-dir: run {}, which writes it again", Playbook::Etcd));
    };
    let wal_dir = place("wal-dir").filter(|directory| !directory.as_os_str().is_empty());

    // An unreadable record may belong to a member whose disk is missing.
    let record = own::read(&record_file).map_err(|error| {
        let write = Playbook::Etcd.run().limit("HOST");
        format!("cannot read this host's record of its member ({error}): to write it again: {write}")
    })?;
    let Some(record) = record else { return Ok(()) };
    let data = datadir::observe(&data_dir, wal_dir.as_deref());
    let Some(found) = own::contradiction(&record, &data, &data_dir, wal_dir.as_deref()) else { return Ok(()) };
    let next = match &found {
        Contradiction::Unmounted(point) => format!("mount {}, and etcd starts by itself", point.display()),
        Contradiction::Absent(_) => {
            format!(
                "mount the disk with its data, and etcd starts by itself; if the data is lost: {}",
                Playbook::Recover
            )
        }
        Contradiction::Other(..) => format!(
            "mount the member's own disk there, and etcd starts by itself; if its data was replaced on purpose, delete the record, and etcd starts too: rm {}",
            record_file.display()
        ),
    };
    Err(format!("{found}, and this host is {}: {next}", record.whose()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::CommandFactory;
    use test_case::test_case;

    fn checked(config: &str, record: Option<&str>) -> Result<(), String> {
        let scratch = tempfile::tempdir().unwrap();
        let file = scratch.path().join("etcd.conf");
        let config = config.replace("SCRATCH", &scratch.path().to_string_lossy());
        std::fs::write(&file, config).unwrap();
        if let Some(record) = record {
            let record = record.replace("SCRATCH", &scratch.path().to_string_lossy());
            std::fs::write(own::path(&file), record).unwrap();
        }
        check(&file)
    }

    const RECORD: &str = r#"{"cluster_id":"c","member_id":"a","data_dir":"SCRATCH/data","wal_dir":"SCRATCH/data/member/wal","data_mount":"MOUNT","wal_mount":"/"}"#;

    #[test_case("data-dir: SCRATCH/data\n", None, None; "a host without a member yet")]
    #[test_case("name: x\n", None, Some("has no data-dir"); "no directory")]
    #[test_case("data-dir: SCRATCH/data\n", Some("{"), Some("./etcd.yml -l HOST"); "an unreadable record")]
    #[test_case("data-dir: SCRATCH/data\n", Some(RECORD), Some("MOUNT is not mounted, and this host is member a of cluster c"); "no disk")]
    #[test_case("data-dir: SCRATCH/other\n", Some(RECORD), Some("other holds no data"); "another directory")]
    fn a_start_is_refused(config: &str, record: Option<&str>, wanted: Option<&str>) {
        match (checked(config, record), wanted) {
            (Ok(()), None) => {}
            (Err(problem), Some(part)) => assert!(problem.contains(part), "{problem}"),
            (result, _) => panic!("{result:?}"),
        }
    }

    #[test]
    fn the_command_line_is_well_formed() {
        Arguments::command().debug_assert();
    }
}
