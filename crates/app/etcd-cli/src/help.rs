//! The help of a command: its own flags, and a line for the many that it shares with others.

use clap::{Arg, Command};
use itertools::Itertools;
use std::ffi::OsString;

/// The flag that shows the shared flags too.
pub(crate) const ALL: &str = "help-all";

/// The shared flags that are explained too.
const EXPLAINED: [&str; 3] = ["from", "at", "encryption-config"];
/// The shared flags that are at least named.
const NAMED: [&str; 9] =
    ["endpoints", "cacert", "cert", "key", "user", "identity", "cluster", "s3-endpoint", "from-user"];

/// The command that the words name, with its shared flags hidden. `None` if they name none, or ask for all flags.
pub(crate) fn brief(mut program: Command, words: &[OsString]) -> Option<Command> {
    if words.iter().any(|word| *word == *format!("--{ALL}")) {
        return None;
    }
    program.build();
    let command = words.iter().skip(1).filter(|word| *word != "help").find_map(|word| program.find_subcommand(word))?;

    let shared = Vec::from_iter(command.get_arguments().filter(|flag| is_shared(flag)).filter_map(Arg::get_long));
    let named = NAMED.iter().filter(|name| shared.contains(name)).map(|name| format!("--{name}")).join(", ");
    let examples = command.get_after_help().map(ToString::to_string).unwrap_or_default();
    let command =
        command.clone().after_help(format!("--{ALL} explains the shared flags: {named} and others.\n\n{examples}"));
    Some(command.mut_args(|flag| if is_shared(&flag) { flag.hide(true) } else { flag }))
}

fn is_shared(flag: &Arg) -> bool {
    let is_explained = flag.get_long().is_some_and(|name| EXPLAINED.contains(&name));
    let is_of_group =
        |heading: &str| ["Cluster", "Source", "Another cluster", "://"].iter().any(|word| heading.contains(word));
    !is_explained && flag.get_help_heading().is_some_and(is_of_group)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Arguments;
    use clap::CommandFactory;

    fn help(words: &str) -> Option<String> {
        let words = Vec::from_iter(words.split(' ').map(OsString::from));
        brief(Arguments::command(), &words).map(|mut command| command.render_help().to_string())
    }

    #[test]
    fn a_command_explains_its_own_flags_and_names_the_shared_ones() {
        let help = help("quorum-etcd grep --help").unwrap();
        let positions = ["--values", "--from <", "--help-all explains", "--endpoints", "Examples"]
            .map(|word| help.find(word).unwrap());
        assert!(positions.is_sorted() && !help.contains("--dial-timeout") && !help.contains("--s3-region"), "{help}");
    }

    #[test]
    fn the_program_and_help_all_explain_everything() {
        assert_eq!([help("quorum-etcd --help"), help("quorum-etcd ls --help-all")], [None, None]);
    }
}
