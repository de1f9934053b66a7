//! `put-back`: writes keys of an earlier state into the running cluster, after it has shown its plan.

use crate::flags::{KeyFlags, Side, StateFlags, key_name};
use crate::origin::{self, Opened, Origin};
use crate::run::Run;
use crate::trail::Trail;
use clap::Args;
use etcd_errors::{Failure, refused};
use etcd_facts::KeySelection;
use etcd_facts::changes::{Changes, Query};
use etcd_sources::put_back::{Allowed, Mode, Past, PutBackReport, Until};
use etcd_sources::{KeyScope, Scan, Source, put_back};
use serde_json::json;
use std::io::{self, IsTerminal, Write};

const EXAMPLES: &str = "\
Examples:
  quorum-etcd put-back /app/users/ --from snapshot.db
  quorum-etcd put-back /app/config --exact --at 4710 --overwrite
  quorum-etcd put-back --namespace shop --from s3://backups/etcd --at 2h
  quorum-etcd put-back --all --from edited.jsonl --overwrite      loads the lines of export, or of etcdctl get -w json
  quorum-etcd put-back /app/ --from https://10.0.1.1:2379        copies from another cluster

It shows its plan, and asks. By default it only creates keys that are missing. Keys with a lease, and those that a client \
writes meanwhile, are left as they are. The commands history and diff print the one that undoes a change.";

/// Puts deleted or changed keys back into the running cluster, or loads keys from a dump or another cluster
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct PutBack {
    /// The start of the keys
    #[arg(value_parser = key_name())]
    prefix: Option<String>,
    /// PREFIX is a whole key
    #[arg(long, requires = "prefix")]
    exact: bool,
    /// All keys, instead of a prefix
    #[arg(long, conflicts_with = "prefix")]
    all: bool,
    /// Also gives changed keys their earlier value
    #[arg(long)]
    overwrite: bool,
    /// Also deletes the keys that the source does not have
    #[arg(long)]
    delete: bool,
    /// Undoes only what had happened by then, and leaves keys that have changed since: a moment, a later source, or @REVISION of the
    /// running cluster
    #[arg(long, value_name = "MOMENT")]
    until: Option<Side>,
    /// With --until, refuses other changes than those for which history or diff has printed this, as after a restore
    #[arg(long)]
    fingerprint: Option<String>,
    /// Accepts a source that belongs to another cluster
    #[arg(long)]
    other_cluster: bool,
    /// Shows the values in the plan. They may be secrets
    #[arg(long)]
    values: bool,
    /// Only shows the plan
    #[arg(long, visible_alias = "check")]
    dry_run: bool,
    /// Does not ask
    #[arg(short, long)]
    yes: bool,
    #[command(flatten)]
    keys: KeyFlags,
    #[command(flatten)]
    state: StateFlags,
}

impl PutBack {
    pub(super) fn run(&self, run: &Run) -> Result<(), Failure> {
        let selection = self.keys.selection(self.prefix.as_deref(), self.exact)?;
        if selection.is_unset() && !self.all {
            return Err(Failure::invalid_option(
                "name the keys to put back: a prefix such as /app/, --namespace, --object, or --all",
            ));
        }
        if self.state.source.from.is_none() && !self.state.has_moment() {
            return Err(Failure::invalid_option(
                "name the earlier state with --from or --at: the command history shows what has happened",
            ));
        }

        let connection = run.connection()?;
        let encryption = &self.state.source.encryption()?;
        let (opened, selection) = self.state.open_for(run, selection)?;
        let scope = &KeyScope::new(&selection)?;
        let mut past = self.read(run, opened, scope)?;
        let recorded = &match &self.until {
            Some(side) => self.read_until(run, side, &selection, &mut past)?,
            None => Vec::new(),
        };
        if let Some(fingerprint) = &self.fingerprint {
            past.check_fingerprint(scope, fingerprint)?;
        }
        let allowed = Allowed { overwrite: self.overwrite, delete: self.delete };

        let mut has_declined = false;
        let mut ask = |plan: &PutBackReport| agrees(run, plan).inspect(|agrees| has_declined = !agrees);
        let mode = match (self.dry_run, self.yes) {
            (true, _) => Mode::Predict,
            (false, true) => Mode::Write,
            (false, false) => Mode::Ask(&mut ask),
        };
        run.output.working("comparing with the cluster");
        let report = put_back::PutBack {
            connection,
            scope,
            recorded,
            allowed,
            show_values: self.values,
            encryption,
            quota: 0,
            quota_remedy: || ("restart the members with it, one by one".into(), None),
        }
        .run(past, mode)?;
        if has_declined {
            return Err(refused!(KeysNotFound; "nothing was written"));
        }

        let json = json!({ "changed": report.changed, "dry_run": self.dry_run, "differences": report.differences, "report": report.lines });
        run.output.result(json, report.lines)?;
        report.failure.map_or(Ok(()), Err)
    }

    fn read(&self, run: &Run, mut opened: Opened<'_>, scope: &KeyScope<'_>) -> Result<Past, Failure> {
        if opened.is_foreign && self.until.is_some() {
            return Err(Failure::invalid_option(format!(
                "--until compares revisions, and those of {} need not be the running cluster's: leave it out",
                opened.name
            )));
        }
        // A snapshot of another cluster is usually a mistake. A dump or a URL is not.
        if !opened.is_live && !opened.is_foreign && !self.other_cluster {
            let snapshot = opened.source.snapshot(&opened.scratch)?;
            etcd_snapshots::origin::refuse_foreign(run.connection()?, snapshot.path(), &opened.name)?;
        }
        let name = (!opened.is_live).then_some(opened.name);
        Past::read(opened.source.as_mut(), name, scope, &opened.scratch)
    }

    /// Adds the state of `--until` to the past. Returns what its source, or this host's recording, knows of later deletions.
    fn read_until(
        &self,
        run: &Run,
        side: &Side,
        selection: &KeySelection,
        past: &mut Past,
    ) -> Result<Vec<Changes>, Failure> {
        let flags = self.state.source.or_from(side.from.as_deref());
        let mut opened = origin::open(run, &flags, side.target)?;
        let (revision, keys) =
            opened.source.keys(&KeyScope::new(selection)?, &opened.scratch).map_err(without_until)?;
        // A cluster that was restored or recreated may have a lower revision than an earlier snapshot.
        if !opened.is_live || side.from.is_none() {
            past.check_until(revision)?;
        }
        past.until = Some(Until { revision, keys, is_own: opened.is_live });

        let query = Query {
            selection: KeySelection { until_revision: Some(revision), ..selection.clone() },
            ..Query::default()
        };
        let mut later = Vec::new();
        if !opened.is_live
            && let Scan::Changes(changes) =
                opened.source.snapshot(&opened.scratch)?.at(None).changes(&query, &opened.scratch)?
        {
            later.push(changes);
        }
        // Without backups, the cluster's own history decides.
        let is_file = flags.from.as_ref().is_some_and(|from| std::path::Path::new(from).is_file());
        let places = if is_file { flags.or_from(Some("")) } else { flags };
        match Origin::find_saved(run, &places) {
            Ok(Some(Origin::Backups(mut backups))) if backups.has_recording() => {
                later.extend(backups.changes(&query).unwrap_or_default());
            }
            Ok(Some(Origin::Backups(backups))) if !opened.is_live && !is_file => {
                later.extend(Trail::later_deletions(run, &query, &backups).unwrap_or_default());
            }
            _ => {}
        }
        Ok(later)
    }
}

/// Says what is left to do if the cluster no longer has the revision of `--until`.
fn without_until(failure: Failure) -> Failure {
    if !failure.details.contains_key("unavailable") {
        return failure;
    }
    refused!(KeysNotFound;
        "the cluster does not have the revision of --until, as after a compaction, so nothing shows which keys were changed later, and \
         nothing was written: run diff again; or leave out --until, --fingerprint, --overwrite and --delete, which puts back every \
         missing key, whenever it was deleted")
}

fn agrees(run: &Run, plan: &PutBackReport) -> Result<bool, Failure> {
    plan.lines.iter().for_each(|line| run.output.say(line));
    if !io::stdin().is_terminal() {
        return Err(Failure::invalid_option(
            "nothing was written, because there is no terminal to ask: add --yes to carry out this plan",
        ));
    }

    let (failed, mut answer) = (|error| Failure::io("ask", error), String::new());
    write!(io::stderr(), "Change {} of the cluster's keys? [y/N] ", plan.written()).map_err(failed)?;
    io::stdin().read_line(&mut answer).map_err(failed)?;
    Ok(["y", "yes"].contains(&answer.trim().to_lowercase().as_str()))
}
