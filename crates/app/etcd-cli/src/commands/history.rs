//! `history`: the changes of some keys, or the largest deletions, each with the command that undoes it.

use crate::flags::{KeyFlags, PeriodFlags, SourceFlags, key_name};
use crate::origin::{self, Origin};
use crate::run::Run;
use crate::trail::Trail;
use clap::Args;
use etcd_catalog::Catalog;
use etcd_catalog::recording::RestorePoint;
use etcd_errors::{Code, Command, ErrorKind, Failure, Playbook, refused};
use etcd_facts::changes::{Changes, Interval, Query};
use etcd_facts::recorder::RECORDER_STATUS;
use etcd_report::changes::{lines, more, undo, undo_event};
use etcd_sources::ClusterSource;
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
directory has those since the last compaction, without times. On a member, and in a directory of backups, earlier snapshots then \
add theirs.";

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

/// What was read.
struct Found {
    changes: Changes,
    /// The first and the last revision of each range that lies between two backups.
    gaps: Vec<[i64; 2]>,
    /// The start of the commands that undo the changes.
    restore: Command,
}

impl History {
    pub(super) fn run(&self, run: &Run) -> Result<(), Failure> {
        let query = self.query(run)?;
        let Found { mut changes, gaps, restore } = self.read(run, &query)?;

        let mut text = lines(&changes, &query, &restore);
        text.extend(gaps.iter().map(|[first, last]| {
            format!(
                "No backup has the changes of revisions {first} to {last}. The command diff {} {last}{} shows their sum.",
                first - 1,
                run.same_flags
            )
        }));
        text.extend(more(&changes));
        changes.gaps.extend(gaps);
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

    fn read(&self, run: &Run, query: &Query) -> Result<Found, Failure> {
        // What is left of a recording that was turned off lacks the recent changes.
        let has_recorder =
            run.own_backups().and_then(|config| config.status_file(RECORDER_STATUS)).is_some_and(|file| file.exists());
        let records = self.source.from.is_some() || has_recorder || query.since.or(query.until).is_some();
        let origin = match if records { Origin::find_saved(run, &self.source)? } else { None } {
            Some(Origin::Backups(mut backups)) if backups.has_recording() => {
                let changes = Changes::merge(backups.changes(query)?, query.limit);
                return Ok(Found { changes, gaps: Vec::new(), restore: Playbook::Restore.run() });
            }
            Some(Origin::OtherCluster(_)) => {
                return Err(Failure::invalid_option(
                    "the commands that undo a change write to the cluster that has it: name that with --endpoints instead of --from",
                ));
            }
            origin => origin.filter(|_| self.source.from.is_some()).unwrap_or(Origin::Cluster),
        };
        if query.since.or(query.until).is_some() {
            let name = if matches!(origin, Origin::Cluster) { "a cluster" } else { "a snapshot" };
            return Err(refused!(NotRecorded;
                "{name} has revisions, but no times: give revisions to --since and --until, or name a recording with --from"));
        }
        self.read_databases(run, query, &origin)
    }

    fn read_databases(&self, run: &Run, query: &Query, origin: &Origin<'_>) -> Result<Found, Failure> {
        let mut opened = origin.at(run, RestorePoint::Latest)?;
        if opened.is_live
            && let Some(history) = without_snapshot(run, query)?
        {
            let (changes, gaps) = Trail::with(run, query, history, &opened.name).finish();
            return Ok(Found { changes, gaps, restore: Playbook::Restore.run() });
        }

        let scratch = if opened.is_live { run.scratch.path()? } else { &opened.scratch };
        let snapshot = opened.source.snapshot(scratch).map_err(without_root)?;
        let mut trail = Trail::begin(run, query, snapshot, &opened.name)?;

        let gone_on = match origin {
            _ if !trail.wants_more() => Ok(()),
            Origin::Backups(backups) => {
                backups.catalog().line().map(|line| trail.go_on(line.found, |location| backups.open(location)))
            }
            Origin::OtherBackups(backups) => {
                let earlier = backups.snapshots.iter().rev().skip(1).map(|one| (0, one));
                trail.go_on(earlier.collect(), |one| backups.open(one));
                Ok(())
            }
            Origin::Cluster if opened.is_live => self.go_on_with_host(run, &mut trail),
            _ => Ok(()),
        };
        if let Some(failure) = gone_on.err().filter(|failure| failure.code != Some(Code::NoBackup)) {
            run.output.warn(format_args!("backups may have earlier changes, and were not read: {failure}"));
        }

        // Of the backups, only this snapshot is known to have its revisions.
        let is_one_backup = matches!(origin, Origin::Backups(_) | Origin::OtherBackups(_)) && !trail.has_gone_on();
        let restore = Playbook::Restore.run();
        let (changes, gaps) = trail.finish();
        Ok(Found {
            changes,
            gaps,
            restore: if is_one_backup { restore.set("etcd_snapshot", &opened.name) } else { restore },
        })
    }

    /// The backups of another cluster with this name have the same revisions, so only those of the running one's history count.
    fn go_on_with_host(&self, run: &Run, trail: &mut Trail<'_>) -> Result<(), Failure> {
        let Some(Origin::Backups(backups)) = Origin::find_saved(run, &self.source)? else { return Ok(()) };
        let id = ClusterSource { connection: run.connection()?.clone(), revision: None }.cluster_id()?;
        let catalog = Catalog { cluster_id: format!("{:08x}", id >> 32), ..backups.catalog() };
        trail.go_on(catalog.line()?.found, |location| backups.open(location));
        Ok(())
    }
}

/// The history of named keys in the running cluster, unless backups may continue it. Only a snapshot shows whether they are its past.
fn without_snapshot(run: &Run, query: &Query) -> Result<Option<(Changes, [i64; 2])>, Failure> {
    let Some(connection) = run.serving()? else { return Ok(None) };
    let history = ClusterSource { connection: connection.clone(), revision: None }.history_of_keys(query)?;
    Ok(history.filter(|(_, [compacted, _])| run.own_backups().is_none() || *compacted <= 1))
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
