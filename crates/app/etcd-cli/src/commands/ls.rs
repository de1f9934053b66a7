//! `ls`: keys without their values.

use crate::flags::{KeyFlags, StateFlags, key_name};
use crate::output::field;
use crate::run::Run;
use clap::Args;
use etcd_errors::Failure;
use etcd_facts::key_names::shown;
use etcd_sources::listing::{KeyListing, ListedKey};
use etcd_sources::{KeyScope, KeyTable};
use itertools::Itertools;
use serde_json::{Value, json};
use std::fmt::Write;

const ROWS_AT_ONCE: usize = 256;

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

/// Parts with many rows each. The widths are known beforehand, so a part is gone once it is printed.
fn table(keys: &KeyTable<ListedKey>) -> impl Iterator<Item = String> {
    let width = |heading: &str, number: fn(&ListedKey) -> i64| {
        let largest = keys.entries().map(number).max().unwrap_or(0);
        heading.len().max(largest.to_string().len())
    };
    let (revisions, sizes) = (width("REVISION", |entry| entry.mod_revision), width("BYTES", |entry| entry.size.into()));

    let heading = (keys.count() > 0).then(|| format!("{:revisions$}  {:sizes$}  LEASE  KEY", "REVISION", "BYTES"));
    heading.into_iter().chain(keys.iter().batching(move |rest| {
        let mut rows = String::new();
        // Fetching the keys together is faster than fetching each between two rows.
        for (key, entry) in Vec::from_iter(rest.take(ROWS_AT_ONCE)) {
            push_number(&mut rows, entry.mod_revision, revisions);
            push_number(&mut rows, entry.size.into(), sizes);
            rows += if entry.has_lease { "yes    " } else { "-      " };
            rows += &shown(key);
            rows.push('\n');
        }
        rows.pop().map(|_| rows)
    }))
}

/// Appends a cell of this width, and the blanks after it. The padding of `format!` takes longer than reading the key.
fn push_number(row: &mut String, number: i64, width: usize) {
    let end = row.len() + width + 2;
    let _ = write!(row, "{number}");
    row.extend(std::iter::repeat_n(' ', end.saturating_sub(row.len())));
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
