//! `diff`: what differs between two sources or moments, and the command that undoes it.

use super::ls::{described, with_key};
use crate::flags::{KeyFlags, Side, SourceFlags, key_name};
use crate::origin::{self, Opened};
use crate::output::unless_closed;
use crate::run::Run;
use clap::Args;
use etcd_catalog::recording::RestorePoint;
use etcd_cluster::claim;
use etcd_database::kubernetes::encryption::decrypted;
use etcd_errors::{Command, Failure, Playbook};
use etcd_facts::KeySelection;
use etcd_facts::key_names::shown;
use etcd_sources::listing::{KeyChange, KeyListing};
use etcd_sources::{KeyScope, control_plane, fingerprint};
use itertools::Itertools;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};

const EXAMPLES: &str = "\
Examples:
  quorum-etcd diff monday.db tuesday.db
  quorum-etcd diff snapshot.db                      against the running cluster
  quorum-etcd diff 4700 4711 --values               two revisions of the running cluster
  quorum-etcd diff release.db --prefix /app/ --exit-code      for CI
  quorum-etcd diff https://10.0.1.1:2379 --from-user root      another cluster against the running one
  quorum-etcd diff 2h 1h --from s3://backups/etcd --namespace shop --values";

const NO_REWIND: &str = "no undo, because it would rewind the control plane of Kubernetes while that runs: compare one --object, or \
the --namespace of an application; only a restore takes all of it back";

/// Shows what differs between two sources or moments, with the command that undoes it
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Diff {
    /// The earlier state: a source as for --from, a moment (a revision, a time, or an age), or SOURCE@MOMENT
    #[arg(value_name = "A")]
    earlier: Side,
    /// The later one [default: the running cluster, or the newest state in --from]
    #[arg(value_name = "B")]
    later: Option<Side>,
    /// Compares only the keys that begin with this
    #[arg(long, value_parser = key_name())]
    prefix: Option<String>,
    /// Shows the lines of the values that differ. They may be secrets
    #[arg(long)]
    values: bool,
    /// Exits as diff(1) does: with 1 if keys differ, and with 2 after a failure
    #[arg(long)]
    pub(super) exit_code: bool,
    #[command(flatten)]
    keys: KeyFlags,
    #[command(flatten)]
    source: SourceFlags,
}

/// One side, after it was read.
#[derive(derive_more::Display)]
#[display("revision {} of {}", listing.revision, opened.name)]
struct State<'a> {
    side: Side,
    opened: Opened<'a>,
    listing: KeyListing,
}

/// The values of the keys that differ.
type Values = BTreeMap<Vec<u8>, Vec<u8>>;

impl Diff {
    pub(super) fn run(&self, run: &Run) -> Result<u8, Failure> {
        let selection = self.keys.selection(self.prefix.as_deref(), false)?;
        let selection =
            origin::resolve(run, &self.source.or_from(self.earlier.from.as_deref()), self.earlier.target, selection)?;
        let scope = KeyScope::new(&selection)?;
        let mut earlier = self.read(run, self.earlier.clone(), &scope)?;
        let mut later =
            self.read(run, self.later.clone().unwrap_or(Side { from: None, target: RestorePoint::Latest }), &scope)?;
        if !selection.is_unset() && earlier.listing.keys.count() + later.listing.keys.count() == 0 {
            run.output.warn(format_args!("neither side has a key {selection}: the command ls shows their keys"));
        }
        let differs = self.exit_code && earlier.listing.changes(&later.listing).any(|one| !is_lock(&one));

        // The exit code counts, also if nobody reads the rest.
        unless_closed(self.print(run, &selection, [&mut earlier, &mut later]))?;
        Ok(differs.into())
    }

    fn print(&self, run: &Run, selection: &KeySelection, [earlier, later]: [&mut State<'_>; 2]) -> Result<(), Failure> {
        let scope = KeyScope::new(selection)?;
        let valued = earlier.listing.changes(&later.listing).filter(|_| self.values);
        let differing = BTreeSet::from_iter(valued.map(|one| one.key.to_vec()));
        let (old, new) = (earlier.values(&scope, &differing)?, later.values(&scope, &differing)?);
        let encryption = self.source.encryption()?;
        let lines = |key: &[u8]| {
            let plain = [&old, &new].map(|values| values.get(key).map(|value| decrypted(&encryption, key, value)));
            let [before, after] = plain.each_ref().map(Option::as_deref);
            if self.values { etcd_database::objects::difference(before, after) } else { Vec::new() }
        };

        let changes = || earlier.listing.changes(&later.listing);
        let mut undo = undo(earlier, later, selection);
        if undo.is_some() && control_plane::is_rewound_by(changes().filter(is_undone), selection, &earlier.listing) {
            run.output.say(NO_REWIND);
            undo = None;
        }
        if run.output.is_json() {
            let [before, after] = [&earlier, &later]
                .map(|state| json!({ "source": state.opened.name, "revision": state.listing.revision }));
            let items = changes().map(|one| {
                let (before, after, lines) =
                    (one.before.map(described), one.after.map(described), self.values.then(|| lines(one.key)));
                with_key(one.key, json!({ "change": kind(&one), "before": before, "after": after, "lines": lines }))
            });
            let head = json!({ "before": before, "after": after, "undo": undo.map(|undo| undo.to_string()) });
            return run.output.json_with_list(&head, "differences", items);
        }

        let rows = changes().map(|one| {
            let size = [one.before, one.after].iter().flatten().map(|entry| entry.size).join(" > ");
            let details = lines(one.key).into_iter().map(|line| format!("\n  {line}"));
            vec![kind(&one).to_owned(), size, shown(one.key) + &String::from_iter(details)]
        });
        run.output.table(&["CHANGE", "BYTES", "KEY"], rows)?;
        let counts = changes().counts_by(|one| kind(&one));
        let counts = ["created", "changed", "deleted"]
            .map(|kind| format!("{} {kind}", counts.get(kind).unwrap_or(&0)))
            .join(", ");
        run.output.lines([format!("from {earlier} to {later}: {counts}")])?;
        run.output.lines(undo.map(|undo| format!("undo: {undo}")))
    }

    fn read<'a>(&self, run: &'a Run, side: Side, scope: &KeyScope<'_>) -> Result<State<'a>, Failure> {
        let mut opened = origin::open(run, &self.source.or_from(side.from.as_deref()), side.target)?;
        let listing = opened.listing(scope)?;
        Ok(State { side: Side { from: side.from.or_else(|| self.source.from.clone()), ..side }, opened, listing })
    }
}

impl State<'_> {
    fn values(&mut self, scope: &KeyScope<'_>, keys: &BTreeSet<Vec<u8>>) -> Result<Values, Failure> {
        let mut values = Values::new();
        if !keys.is_empty() {
            self.opened.source.visit_keys(scope, &self.opened.scratch, &mut |key, stored| {
                values.extend(keys.get(key).map(|key| (key.clone(), stored.value)));
                Ok(())
            })?;
        }
        Ok(values)
    }
}

fn kind(change: &KeyChange<'_>) -> &'static str {
    match (change.before, change.after) {
        (None, _) => "created",
        (_, None) => "deleted",
        _ => "changed",
    }
}

/// Whether put-back writes such a key.
fn is_undone(change: &KeyChange<'_>) -> bool {
    let is_leased = change.before.into_iter().chain(change.after).any(|entry| entry.has_lease);
    !is_leased && !is_lock(change)
}

/// Whether it is a key that our runs and jobs hold while they work. Each scheduled snapshot has the lock of its own backup.
fn is_lock(change: &KeyChange<'_>) -> bool {
    change.key.starts_with(claim::PREFIX.as_bytes())
}

/// It names revisions, because an age or the newest state moves on. `None` if put-back would write nothing, or the revisions
/// of a side are not those of the cluster.
fn undo(earlier: &State<'_>, later: &State<'_>, selection: &KeySelection) -> Option<Command> {
    if earlier.opened.is_foreign || later.opened.is_foreign {
        return None;
    }
    let kinds = BTreeSet::from_iter(earlier.listing.changes(&later.listing).filter(is_undone).map(|one| kind(&one)));
    if kinds.is_empty() || earlier.listing.revision >= later.listing.revision && !later.opened.is_live {
        return None;
    }

    let keys = Playbook::Restore.run().tag("etcd_keys");
    let mut command = selection.variables().into_iter().fold(keys, |command, (name, value)| command.set(name, value));
    command = command
        .set("etcd_snapshot", earlier.side.from.as_deref().unwrap_or_default())
        .set("etcd_restore_revision", earlier.listing.revision);
    let revision = later.listing.revision;
    command = if later.side.from == earlier.side.from && revision > earlier.listing.revision {
        command.set("etcd_restore_until", revision)
    } else {
        command.set("etcd_restore_until", format!("{}@{revision}", later.side.from.as_deref().unwrap_or_default()))
    };
    for (kind, variable) in [("changed", "etcd_restore_overwrite"), ("created", "etcd_restore_delete")] {
        if kinds.contains(kind) {
            command = command.set(variable, true);
        }
    }
    Some(command.set("fingerprint", fingerprint::of_listings([&earlier.listing, &later.listing])))
}
