//! `ls`: keys without their values.

use crate::flags::{KeyFlags, StateFlags, key_name};
use crate::output::field;
use crate::run::Run;
use clap::Args;
use etcd_errors::Failure;
use etcd_facts::key_names::shown;
use etcd_sources::listing::{KeyListing, ListedKey};
use etcd_sources::{KeyScope, KeyTable};
use serde_json::{Value, json};
use std::fmt::Write;

const EXAMPLES: &str = "\
Examples:
  quorum-etcd ls /service/
  quorum-etcd ls --namespace shop --from etcd-snapshot-node-1767225600.zip
  quorum-etcd ls /app/ --from s3://backups/etcd --at 2h";

/// Lists keys, with their sizes and revisions
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Ls {
    /// The start of the keys [default: all]
    #[arg(value_parser = key_name())]
    prefix: Option<String>,
    #[command(flatten)]
    keys: KeyFlags,
    #[command(flatten)]
    state: StateFlags,
}

impl Ls {
    pub(super) fn run(&self, run: &Run) -> Result<(), Failure> {
        let selection = self.keys.selection(self.prefix.as_deref(), false)?;
        let (mut opened, selection) = self.state.open_for(run, selection)?;
        let KeyListing { revision, keys } = opened.listing(&KeyScope::new(&selection)?)?;

        if run.output.is_json() {
            let items = keys.iter().map(|(key, entry)| with_key(key, described(entry)));
            return run.output.json_with_list(&json!({ "source": opened.name, "revision": revision }), "keys", items);
        }
        run.output.lines(table(&keys))?;
        run.output.flush()?;
        run.output.say(format_args!("{} has {} keys {selection} at revision {revision}", opened.name, keys.count()));
        Ok(())
    }
}

/// The widths are known beforehand, so a row is gone once it is printed.
fn table(keys: &KeyTable<ListedKey>) -> impl Iterator<Item = String> {
    let width = |heading: &str, number: fn(&ListedKey) -> i64| {
        let largest = keys.iter().map(|(_, entry)| number(entry)).max().unwrap_or(0);
        heading.len().max(largest.to_string().len())
    };
    let (revisions, sizes) = (width("REVISION", |entry| entry.mod_revision), width("BYTES", |entry| entry.size.into()));

    let heading = (keys.count() > 0).then(|| format!("{:revisions$}  {:sizes$}  LEASE  KEY", "REVISION", "BYTES"));
    heading.into_iter().chain(keys.iter().map(move |(key, entry)| {
        let lease = if entry.has_lease { "yes  " } else { "-    " };
        let mut row = String::with_capacity(revisions + sizes + lease.len() + key.len() + 6);
        let _ = write!(row, "{:<revisions$}  {:<sizes$}  {lease}  ", entry.mod_revision, entry.size);
        row + &shown(key)
    }))
}

pub(super) fn described(entry: &ListedKey) -> Value {
    json!({ "size": entry.size, "mod_revision": entry.mod_revision, "leased": entry.has_lease })
}

/// An object with the key before its other fields.
pub(super) fn with_key(key: &[u8], fields: Value) -> Value {
    let mut object = field("key", key);
    if let Value::Object(fields) = fields {
        object.extend(fields);
    }
    object.into()
}
