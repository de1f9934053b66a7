//! The command line.

use crate::scripts::action::Action;
use crate::scripts::options::{self, Options};
use clap::{Arg, ArgAction, Command};
use std::ffi::OsString;

const CODES: &str = "\
Exit codes: 2 if nothing was run, because of the arguments, the inventory or a missing program; 130 after Ctrl-C; otherwise
those of ansible-playbook (0 done, 2 a task failed, 4 a host cannot be reached).";

const ADD: &str = "\
The hosts must be in the inventory, each with an etcd_seq, in the group of a running cluster. They join it one by one, and
the other members are not restarted. This runs etcd.yml -l HOST,... -e etcd_init=existing.

  bin/etcd-add 10.10.10.13
  bin/etcd-add -i hosts.yml --check 10.10.10.13 10.10.10.14
  bin/etcd-add 10.10.10.13 -- --ask-become-pass";

const REMOVE: &str = "\
Each host leaves its cluster; its etcd is stopped, and its data and configuration are deleted. This runs
etcd-rm.yml -l HOST,.... The address of a member that is no longer in the inventory removes it from its cluster without a
change of its host. Without addresses the WHOLE cluster is removed.

  bin/etcd-rm 10.10.10.13
  bin/etcd-rm --cluster alpha --yes
  bin/etcd-rm 10.10.10.13 -- -e etcd_safeguard=false";

const STATUS: &str = "\
Without hosts, it is about all clusters of the inventory. This runs etcd-status.yml, which changes nothing.

  bin/etcd-status
  bin/etcd-status alpha
  bin/etcd-status -- -t etcd_diagnose";

/// The parsed command line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Request {
    pub(crate) action: Action,
    /// The inventories, unchanged.
    pub(crate) inventories: Vec<String>,
    pub(crate) cluster: Option<String>,
    /// No countdown.
    pub(crate) yes: bool,
    pub(crate) check: bool,
    /// The hosts, unchanged.
    pub(crate) targets: Vec<String>,
    /// The arguments after `--`.
    pub(crate) options: Options,
}

impl Request {
    /// Whether the run changes nothing.
    pub(crate) fn is_preview(&self) -> bool {
        self.check || self.options.preview
    }
}

/// Parses the script's arguments.
pub(crate) fn parse(name: &str, words: impl Iterator<Item = OsString>) -> Result<Request, clap::Error> {
    let named = [Action::Add, Action::Status].into_iter().find(|action| action.name() == name);
    let action = named.unwrap_or(Action::Remove);
    let matches = command(action).try_get_matches_from(std::iter::once(name.into()).chain(words))?;
    let all = |id: &str| -> Vec<String> { matches.get_many(id).unwrap_or_default().cloned().collect() };
    let flag = |id: &str| matches.try_get_one(id).ok().flatten().is_some_and(|is_set: &bool| *is_set);
    Ok(Request {
        action,
        inventories: all("inventory"),
        cluster: matches.try_get_one("cluster").ok().flatten().cloned(),
        yes: flag("yes"),
        check: flag("check"),
        targets: all("hosts"),
        options: options::read(action, all("options")),
    })
}

fn command(action: Action) -> Command {
    let flag = |name: &'static str, help: &'static str| Arg::new(name).long(name).action(ArgAction::SetTrue).help(help);
    let (about, text) = match action {
        Action::Add => ("Adds members to etcd clusters", ADD),
        Action::Remove => ("Removes members from etcd clusters, or a whole cluster", REMOVE),
        Action::Status => ("Tells how etcd clusters are, and what they need", STATUS),
    };
    let (name, help) = match action {
        Action::Status => ("CLUSTER", "The clusters, by their names or by hosts of theirs"),
        Action::Add | Action::Remove => ("IP", "The hosts: full IPv4 or IPv6 addresses, or names of the inventory"),
    };
    let hosts = Arg::new("hosts").value_name(name).num_args(1..).required(action == Action::Add).help(help);
    let cluster = Arg::new("cluster").long("cluster").value_name("NAME").help("The cluster of the hosts, or to remove");
    let command = Command::new(action.name())
        .version(env!("CARGO_PKG_VERSION"))
        .about(about)
        .after_help(format!("{text}\n\n{CODES}"))
        .arg(
            Arg::new("inventory")
                .short('i')
                .long("inventory")
                .value_name("INVENTORY")
                .action(ArgAction::Append)
                .help("The inventory, as ansible-playbook takes it; may be repeated"),
        )
        .arg(hosts)
        .arg(
            Arg::new("options")
                .value_name("ANSIBLE-PLAYBOOK OPTIONS")
                .num_args(0..)
                .last(true)
                .allow_hyphen_values(true)
                .help("Other options for ansible-playbook"),
        );
    let command = if action == Action::Remove { command.arg(cluster) } else { command };
    if action == Action::Status {
        return command;
    }
    command
        .arg(flag("yes", "Skip the countdown"))
        .arg(flag("check", "Show what would be done, without doing it (ansible-playbook --check --diff)"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(text: &str) -> impl Iterator<Item = OsString> {
        text.split_whitespace().map(OsString::from).collect::<Vec<_>>().into_iter()
    }

    #[test]
    fn the_command_lines_are_well_formed() {
        command(Action::Add).debug_assert();
        command(Action::Remove).debug_assert();
        command(Action::Status).debug_assert();
    }

    #[test]
    fn all_arguments_are_parsed() {
        let given = "-i a -i b,c --cluster alpha --check 10.10.10.12 --yes pg-3 -- -vv -e etcd_safeguard=false";
        let request = parse("etcd-rm", words(given)).unwrap();
        assert_eq!((request.action, request.yes, request.check), (Action::Remove, true, true));
        assert_eq!(request.inventories, ["a", "b,c"]);
        assert_eq!(request.cluster.as_deref(), Some("alpha"));
        assert_eq!(request.targets, ["10.10.10.12", "pg-3"]);
        assert_eq!(request.options.words, ["-vv", "-e", "etcd_safeguard=false"]);
    }

    #[test]
    fn adding_needs_hosts_and_has_no_cluster_option() {
        assert_eq!(parse("etcd-add", words("--yes")).unwrap_err().exit_code(), 2);
        assert_eq!(parse("etcd-add", words("--cluster alpha 10.10.10.12")).unwrap_err().exit_code(), 2);
        assert!(parse("etcd-add", words("10.10.10.12")).unwrap().cluster.is_none());
        assert!(parse("etcd-rm", words("")).unwrap().targets.is_empty());
        assert_eq!(parse("etcd-status", words("alpha")).unwrap().action, Action::Status);
        assert_eq!(parse("etcd-status", words("--yes")).unwrap_err().exit_code(), 2);
    }
}
