//! The command line.

use crate::config::NAME;
use clap::Parser;
use std::ffi::OsString;
use std::path::PathBuf;

/// The task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum What {
    /// Take a snapshot, if it is this member's turn.
    Take,
    /// Restore the newest snapshot on a scratch server, and compare.
    Drill,
    /// Record every revision.
    Record,
}

/// Takes a snapshot of the cluster, on one member of those where it is called.
#[derive(Parser)]
#[command(name = NAME, version, after_help = "Exit codes: 0 done, or another member's turn; 1 failed; 2 wrong arguments.")]
struct Flags {
    /// The configuration, a JSON object.
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    /// Record every revision of this member, until the configuration changes.
    #[arg(long, conflicts_with = "drill")]
    record: bool,
    /// Restore the newest snapshot in dir, serve it on loopback, compare, and clean up.
    #[arg(long)]
    drill: bool,
}

/// Reads the command line: the configuration file, and the task.
pub(crate) fn parse(words: impl Iterator<Item = OsString>) -> Result<(PathBuf, What), clap::Error> {
    let flags = Flags::try_parse_from(std::iter::once(NAME.into()).chain(words))?;
    let tasks = [(flags.drill, What::Drill), (flags.record, What::Record)];
    let what = tasks.into_iter().find(|(is_set, _)| *is_set).map_or(What::Take, |(_, what)| what);
    Ok((flags.config, what))
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::CommandFactory;
    use test_case::test_case;

    #[test_case("--config a", Some(What::Take))]
    #[test_case("--record --config=a", Some(What::Record); "another order")]
    #[test_case("--config a --drill", Some(What::Drill))]
    #[test_case("--config a --verify", None; "unknown")]
    #[test_case("--config a --record --drill", None; "two things")]
    #[test_case("--record", None; "no configuration")]
    fn reads_words(text: &str, wanted: Option<What>) {
        Flags::command().debug_assert();
        let parsed = parse(text.split_whitespace().map(OsString::from)).ok();
        assert_eq!(parsed, wanted.map(|what| ("a".into(), what)));
    }
}
