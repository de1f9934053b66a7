//! `grep`: the keys whose name or value has a pattern.

use super::ls::with_key;
use crate::flags::{KeyFlags, StateFlags, key_name};
use crate::output::unless_closed;
use crate::run::Run;
use clap::Args;
use etcd_errors::{Failure, refused};
use etcd_facts::key_names::shown;
use etcd_sources::KeyScope;
use etcd_sources::pattern::{Hits, Pattern, PatternSyntax};
use serde_json::json;
use std::collections::BTreeMap;

const EXAMPLES: &str = "\
Examples:
  quorum-etcd grep -F 10.0.3.7                      where is this address used?
  quorum-etcd grep 'image: .*nginx' /registry/ --values
  quorum-etcd grep -i password -n shop --from snapshot.db --encryption-config /etc/kubernetes/enc.yaml

An object of Kubernetes is searched as lines such as spec.containers[0].image: nginx, with the data of a Secret decoded. As with \
grep(1), the exit code is 1 if nothing is found, and 2 after a failure, also if encrypted values could not be searched.";

/// Finds the keys whose name or value has a pattern
#[derive(Debug, Args)]
// As in grep(1), -i ignores the case.
#[command(after_help = EXAMPLES, mut_arg("identity", |identity| identity.short(None)))]
pub(crate) struct Grep {
    /// A regular expression, as for grep -E
    pattern: String,
    /// Searches only the keys that begin with this
    #[arg(value_parser = key_name())]
    prefix: Option<String>,
    /// PATTERN is plain text
    #[arg(short = 'F', long)]
    fixed_strings: bool,
    /// Upper and lower case are the same
    #[arg(short, long)]
    ignore_case: bool,
    /// Shows the lines of the values that have the pattern. They may be secrets
    #[arg(long)]
    values: bool,
    #[command(flatten)]
    keys: KeyFlags,
    #[command(flatten)]
    state: StateFlags,
}

/// The keys that have the pattern, and the lines to show.
type Found = BTreeMap<Vec<u8>, Vec<Vec<u8>>>;

impl Grep {
    pub(super) fn run(&self, run: &Run) -> Result<u8, Failure> {
        let syntax = PatternSyntax { is_literal: self.fixed_strings, ignores_case: self.ignore_case };
        let pattern = Pattern::new(&self.pattern, syntax).map_err(|failure| {
            Failure::invalid_option(format!("{failure}\ncorrect the pattern, or add -F for plain text"))
        })?;
        let encryption = self.state.source.encryption()?;
        let (mut opened, selection) = self.state.open_for(run, self.keys.selection(self.prefix.as_deref(), false)?)?;

        let (mut found, mut sealed, mut example) = (Found::new(), 0, None);
        let revision = opened.source.visit_keys(&KeyScope::new(&selection)?, &opened.scratch, &mut |key, stored| {
            let Hits { is_in_key, lines, is_sealed } = pattern.search(key, &stored.value, &encryption);
            if is_in_key || !lines.is_empty() {
                found.insert(key.to_vec(), if self.values { lines } else { Vec::new() });
            }
            if is_sealed {
                sealed += 1;
                example.get_or_insert_with(|| (shown(key), self.state.source.decryption_advice(&stored.value)));
            }
            Ok(())
        })?;

        // The exit code counts, also if nobody reads the keys.
        unless_closed(self.print(
            run,
            &found,
            &json!({ "source": opened.name, "revision": revision, "not_searched": sealed }),
        ))?;
        match example {
            Some((key, advice)) => {
                Err(refused!(KeysNotFound; "{sealed} encrypted values were not searched, such as {key}: {advice}"))
            }
            None => Ok(found.is_empty().into()),
        }
    }

    fn print(&self, run: &Run, found: &Found, head: &serde_json::Value) -> Result<(), Failure> {
        if run.output.is_json() {
            let items = found.iter().map(|(key, lines)| {
                with_key(
                    key,
                    json!({ "lines": self.values.then(|| Vec::from_iter(lines.iter().map(|line| shown(line)))) }),
                )
            });
            run.output.json_with_list(head, "keys", items)?;
        } else {
            for (key, lines) in found {
                run.output
                    .lines([shown(key)].into_iter().chain(lines.iter().map(|line| format!("  {}", shown(line)))))?;
            }
        }
        run.output.flush()
    }
}
