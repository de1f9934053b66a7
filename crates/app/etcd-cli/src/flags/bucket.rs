//! How to reach a bucket. Its keys come from the environment, because other users see a command line.

use clap::{Arg, ArgAction, ArgMatches, Args, Command, FromArgMatches};
use etcd_backup_program::Config;
use etcd_errors::Failure;
use etcd_os::files::unread;
use etcd_stores::{Credentials, KINDS, MainOption, StoreKind, kind_of};
use itertools::Itertools;
use serde_json::{Value, json};
use std::path::Path;

/// The flags of all kinds of buckets: `--s3-endpoint`, `--s3-option` and so on. Each applies only to its own kind.
#[derive(Clone, Debug)]
pub(crate) struct BucketFlags(ArgMatches);

impl BucketFlags {
    /// How the addresses of buckets are written, for help texts.
    pub(super) fn notations() -> String {
        bucket_kinds().map(|kind| kind.notation).join(", ")
    }

    /// An address as an item of `etcd_backup_copy_to`, with its keys. A bucket of this host's `own` backups needs no flags.
    pub(crate) fn destination(
        &self,
        address: &str,
        own: Option<&Config>,
    ) -> Result<(Value, Vec<Credentials>), Failure> {
        if !kind_of(address).is_bucket() {
            return Ok((json!({ "path": address }), Vec::new()));
        }
        let options = self.options(kind_of(address))?;

        // At another endpoint, or in another account, the same address is another bucket.
        let own = own.filter(|_| options.iter().all(|(name, _)| name != "endpoint" && name != "account"));
        let known = own.and_then(|config| Some((settings_for(address, config)?, config)));
        let mut credentials = match (Credentials::from_environment(address)?, &known) {
            (None, Some((_, config))) => config.credentials()?,
            (keys, _) => Vec::from_iter(keys),
        };

        let mut item = known.map_or_else(|| json!({}), |(item, _)| item);
        item["path"] = address.into();
        options.into_iter().for_each(|(name, value)| item[name] = value.into());
        if credentials.is_empty() && item.get("instance_credentials").and_then(etcd_facts::boolean) != Some(true) {
            credentials.extend(Credentials::of_user(address));
        }
        Ok((item, credentials))
    }

    /// The options that flags and the environment give to one kind. A later one replaces an earlier one.
    fn options(&self, kind: &StoreKind) -> Result<Vec<(String, String)>, Failure> {
        let mut options = Vec::new();
        for main in kind.main_options {
            let variable =
                main.variables.iter().find_map(|name| std::env::var(name).ok().filter(|value| !value.is_empty()));
            let flag = self.0.get_one::<String>(&store_flag(kind, main.name)).cloned();
            let Some(mut value) = flag.or(variable) else { continue };
            if main.value == "FILE" {
                value = std::fs::read_to_string(&value).map_err(|error| unread(Path::new(&value), error))?;
            }
            options.push((main.name.to_owned(), value));
        }

        options.extend(self.0.get_many::<(String, String)>(&store_flag(kind, "option")).into_iter().flatten().cloned());
        Ok(options)
    }
}

impl Args for BucketFlags {
    fn augment_args(command: Command) -> Command {
        command.args(bucket_kinds().flat_map(flags_of))
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for BucketFlags {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        Ok(Self(matches.clone()))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(matches).map(|flags| *self = flags)
    }
}

fn bucket_kinds() -> impl Iterator<Item = &'static StoreKind> {
    KINDS.iter().filter(|kind| kind.is_bucket())
}

/// The name of a flag of this kind, without the dashes before it.
pub(crate) fn store_flag(kind: &StoreKind, name: &str) -> String {
    format!("{}-{}", kind.scheme().unwrap_or_default(), name.replace('_', "-"))
}

fn flags_of(kind: &StoreKind) -> Vec<Arg> {
    let keys = kind.logins().map(|login| login.iter().map(|field| field.variable).join(", ")).join("; or ");
    let heading =
        format!("{}{}", kind.notation, if keys.is_empty() { keys } else { format!(" (the keys are in {keys})") });
    let flag = |name| Arg::new(store_flag(kind, name)).long(store_flag(kind, name)).help_heading(&heading);

    let mut flags = Vec::new();
    for MainOption { name, value, about, variables } in kind.main_options {
        let variables = variables.iter().map(|variable| format!(" [env: {variable}]")).join("");
        flags.push(flag(name).value_name(value).help(format!("{about}{variables}")));
    }

    let others = kind.options.iter().filter(|name| kind.main_options.iter().all(|main| main.name != **name));
    let help = format!("Another option of the store: {}", others.format(", "));
    flags.push(flag("option").value_name("NAME=VALUE").value_parser(setting).action(ArgAction::Append).help(help));
    flags
}

/// The settings of the destination that has the address.
fn settings_for(address: &str, config: &Config) -> Option<Value> {
    let items =
        config.destinations.iter().map(|item| if item.is_string() { json!({ "path": item }) } else { item.clone() });
    items.into_iter().find(|item| item["path"].as_str().is_some_and(|path| Path::new(address).starts_with(path)))
}

fn setting(text: &str) -> Result<(String, String), &'static str> {
    text.split_once('=').map(|(name, value)| (name.to_owned(), value.to_owned())).ok_or("write it as NAME=VALUE")
}
