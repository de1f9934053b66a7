//! `history`: the changes of some keys, or the largest deletions, each with the command that undoes it.

use crate::flags::{KeyFlags, PeriodFlags, SourceFlags, key_name};
use crate::origin::{self, Origin, without_times};
use crate::run::Run;
use clap::Args;
use etcd_catalog::recording::RestorePoint;
use etcd_errors::{Command, ErrorKind, Failure, Playbook};
use etcd_facts::changes::{Changes, Interval, Query};
use etcd_facts::recorder::RECORDER_STATUS;
use etcd_report::changes::{lines, more, undo, undo_event};
use etcd_sources::{Scan, Source, fingerprint};
use jiff::Timestamp;
use serde_json::{Value, json};
use std::num::NonZeroUsize;

const EXAMPLES: &str = "\
Examples:
  quorum-etcd history                               the largest deletions
  quorum-etcd history /service/main/ --values       each change of these keys
  quorum-etcd history -n shop deployment/web --values
  quorum-etcd history --from s3://backups/etcd --since 2h

A recording has all changes, with their times; a member of quorum.etcd reads its own. A cluster, a snapshot or a data \
directory has those since the last compaction, without times.";

/// Shows what has happened to keys, or the largest deletions, with the commands that undo them
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct History {
    /// The start of the keys. Without it, the largest deletions are shown
    #[arg(value_parser = key_name())]
    prefix: Option<String>,
    /// PREFIX is a whole key
    #[arg(long, requires = "prefix")]
    exact: bool,
    #[command(flatten)]
    period: PeriodFlags,
    /// How many rows to show [default: the last 50 changes, or 10 deletions]
    #[arg(long, value_name = "COUNT")]
    limit: Option<NonZeroUsize>,
    /// Shows the values too. They may be secrets
    #[arg(long)]
    values: bool,
    #[command(flatten)]
    keys: KeyFlags,
    #[command(flatten)]
    source: SourceFlags,
}

impl History {
    pub(super) fn run(&self, run: &Run) -> Result<(), Failure> {
        let query = self.query(run)?;
        let (changes, restore) = self.read(run, &query)?;

        let mut text = lines(&changes, &query, &restore);
        text.extend(more(&changes));
        run.output.result(described(&changes, &restore), text)
    }

    fn query(&self, run: &Run) -> Result<Query, Failure> {
        let (selection, period) = (self.keys.selection(self.prefix.as_deref(), self.exact)?, self.period.query()?);
        let selection = origin::resolve(run, &self.source, RestorePoint::Latest, selection)?;
        Ok(Query {
            limit: self.limit.map_or_else(|| Query::usual_limit(&selection), NonZeroUsize::get),
            show_values: self.values,
            encryption: self.source.encryption()?,
            selection,
            ..period
        })
    }

    /// The changes, and the start of the commands that undo them.
    fn read(&self, run: &Run, query: &Query) -> Result<(Changes, Command), Failure> {
        // What is left of a recording that was turned off lacks the recent changes.
        let has_recorder =
            run.own_backups().and_then(|config| config.status_file(RECORDER_STATUS)).is_some_and(|file| file.exists());
        let records = self.source.from.is_some() || has_recorder || query.since.or(query.until).is_some();
        let origin = match if records { Origin::find_saved(run, &self.source)? } else { None } {
            Some(Origin::Backups(mut backups)) if backups.has_recording() => {
                return Ok((Changes::merge(backups.changes(query)?, query.limit), Playbook::Restore.run()));
            }
            Some(Origin::OtherCluster(_)) => {
                return Err(Failure::invalid_option(
                    "the commands that undo a change write to the cluster that has it: name that with --endpoints instead of --from",
                ));
            }
            origin => origin.filter(|_| self.source.from.is_some()).unwrap_or(Origin::Cluster),
        };
        if query.since.or(query.until).is_some() {
            return Err(without_times(if matches!(origin, Origin::Cluster) { "a cluster" } else { "a snapshot" }));
        }

        let mut opened = origin.at(run, RestorePoint::Latest)?;
        let scratch = if opened.is_live { run.scratch.path()? } else { &opened.scratch };
        let mut snapshot = opened.source.snapshot(scratch).map_err(without_root)?;
        let contents = snapshot.verify(scratch)?.contents;
        let Scan::Changes(mut changes) = snapshot.changes(query, scratch)? else {
            return Err(without_times(&opened.name));
        };
        fingerprint::add_to_rows(&mut changes, snapshot.path())?;

        let (name, first, last) = (&opened.name, contents.compacted + 1, contents.revision);
        run.output.say(if first > last {
            format!("{name} is compacted up to its last revision, {last}, so it has no changes")
        } else {
            format!("{name} has the changes of revisions {first} to {last}; only a recording has times")
        });
        // Of the backups, only this snapshot is known to have those revisions.
        let restore = Playbook::Restore.run();
        Ok((changes, if matches!(origin, Origin::Backups(_)) { restore.set("etcd_snapshot", name) } else { restore }))
    }
}

/// Only root gets a snapshot, which the history is read from.
fn without_root(mut failure: Failure) -> Failure {
    if failure.kind == ErrorKind::Auth {
        failure.msg +=
            "; a user who may only read some keys can compare revisions: the command diff REVISION --prefix PREFIX";
    }
    failure
}

/// Keys and values are escaped as in the table.
fn described(changes: &Changes, restore: &Command) -> Value {
    let events = changes.events.iter().map(|event| {
        json!({
            "time": time(event.time), "revision": event.revision, "change": if event.size.is_some() { "put" } else { "delete" },
            "key": event.key, "size": event.size, "value": event.value, "lines": (!event.object.is_empty()).then_some(&event.object),
            "undo": undo_event(event, restore).map(|command| command.to_string()),
        })
    });
    let deletions = changes.deletions.iter().map(|deletion| {
        json!({
            "time": time(deletion.time), "first_revision": deletion.before + 1, "last_revision": deletion.last, "keys": deletion.count,
            "deleted": deletion.scope, "undo": undo(deletion, restore).map(|command| command.to_string()),
        })
    });
    json!({
        "changes": Vec::from_iter(events), "deletions": Vec::from_iter(deletions), "left_out": changes.left_out, "routine": changes.routine,
        "gaps": changes.gaps,
    })
}

/// The latest time at which it may have happened.
fn time(interval: Interval) -> Option<String> {
    Timestamp::from_millisecond(interval.latest).ok().filter(|_| interval.latest > 0).map(|time| time.to_string())
}
