//! Puts keys back into a running cluster, from a snapshot or from an earlier revision.

/// What becomes of each key.
mod report;
/// The changes after `until_revision`.
mod undo;

use crate::cluster::Cluster;
use crate::plain::Plain;
use crate::scope::Scope;
use crate::settings::Settings;
use crate::source::Source;
use ansible_protocol::{Context, Failure, Outcome};
use etcd_cluster::block_on;
use etcd_cluster::connection::Connection;
use etcd_database::Keys;
use etcd_facts::KeySelection;
use etcd_facts::changes::Changes;
use etcd_keyspace::{Live, Unwritten, Writer, differences};
use report::{Allowed, Fate, Fates};
use serde::Deserialize;
use std::path::{Path, PathBuf};

/// The collection's own keys describe the runs of their time.
const OWN: &[u8] = etcd_cluster::claim::PREFIX.as_bytes();

/// The parameters.
#[derive(Debug, Deserialize)]
pub struct Params {
    #[serde(flatten)]
    connection: Connection,
    #[serde(flatten)]
    selection: KeySelection,
    path: Option<PathBuf>,
    until_path: Option<PathBuf>,
    recorded: Vec<Changes>,
    origin: Option<String>,
    revision: Option<i64>,
    #[serde(flatten)]
    allowed: Allowed,
    show_values: bool,
    without_hash: bool,
    quota: u64,
    same_history: bool,
}

/// Does what the parameters ask for or, in check mode, predicts it.
///
/// # Errors
///
/// The failure to report. Keys that were written before it stay, and the same call writes the rest.
pub fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    let scope = Scope::new(&params.selection)?;
    if params.revision.is_some_and(|revision| revision < 1) {
        return Err(Failure::invalid_option("revision must be 1 or more"));
    }
    if let Some(path) = params.path.as_ref().filter(|_| params.same_history) {
        etcd_snapshots::origin::refuse_foreign(
            &params.connection,
            path,
            params.origin.as_deref().unwrap_or(&path.to_string_lossy()),
        )?;
    }

    let (revision, keys) = params.read(&scope, params.path.as_deref(), params.revision)?;
    let at_until = match params.selection.until_revision {
        Some(until) if until <= revision => {
            return Err(Failure::invalid_option(format!(
                "the changes to undo end at revision {until}, which is not after the source, revision {revision}: use \
                 an earlier source"
            )));
        }
        Some(until) => Some(params.read(&scope, params.until_path.as_deref(), Some(until))?.1),
        None => None,
    };

    let past = Past { source: params.described(revision), keys, at_until };
    block_on(Box::pin(put_back(&params, &scope, past, context.check_mode)))
}

impl Params {
    /// The revision and the keys of a file, or without one of the cluster itself.
    fn read(&self, scope: &Scope<'_>, path: Option<&Path>, revision: Option<i64>) -> Result<(i64, Keys), Failure> {
        let settings = Settings { without_hash: self.without_hash, ..Settings::default() };
        let source: &mut dyn Source = match path {
            Some(path) => &mut Plain::new(path, None, &settings),
            None => &mut Cluster { connection: &self.connection, revision },
        };
        source.keys(scope, &std::env::temp_dir())
    }

    fn described(&self, revision: i64) -> String {
        match self.path.as_ref().map(|path| path.to_string_lossy()) {
            Some(path) => format!("{} (revision {revision})", self.origin.as_deref().unwrap_or(&path)),
            None => format!("revision {revision}"),
        }
    }
}

/// What was read from the sources.
struct Past {
    /// Its name in messages.
    source: String,
    keys: Keys,
    /// The keys at `until_revision`, if that is set.
    at_until: Option<Keys>,
}

async fn put_back(params: &Params, scope: &Scope<'_>, past: Past, check_mode: bool) -> Result<Outcome, Failure> {
    let Past { source, keys: mut then, at_until } = past;
    let live = Live::connect(&params.connection).await?;
    let mut now = scope.read(&live, 0).await?;
    for keys in [&mut then, &mut now] {
        keys.retain(|key, _| !key.starts_with(OWN));
    }
    scope.check(&source, &then, &now)?;

    // A scope also has the keys that only the checks need.
    then.retain(|key, _| scope.selector.has(key));
    let mut differences = differences(&then, &now);
    differences.retain(|one| scope.selector.has(one.key));

    let (selection, same) =
        (&params.selection, then.len() - differences.iter().filter(|one| one.then.is_some()).count());
    let mut report = vec![format!(
        "{source} has {} keys {selection}; the cluster has {same} of them with the same value",
        then.len()
    )];
    if let Some((later, until)) = at_until.zip(selection.until_revision) {
        report.extend(Box::pin(undo::leave_later(&live, until, &later, &params.recorded, &mut differences)).await);
    }

    let mut due = Vec::from_iter(differences.iter().filter(|one| Fate::of(one, params.allowed).writes()));
    let mut notes = Vec::new();
    if let Some(namespace) = &scope.namespace {
        namespace.check_claims(&due)?;
        namespace.order(&mut due);
        notes = namespace.notes(&live, &due, &now).await?;
    }

    let writer = Box::pin(Writer::check(&live, &due, params.quota, params.revision)).await?;
    let before = match due.first() {
        Some(one) => live.revision(one.key).await?,
        None => 0,
    };
    let left = if check_mode { Box::pin(writer.predict()).await? } else { Box::pin(writer.write()).await? };

    let fates = Fates::new(&differences, |one| match left.get(one.key) {
        Some(Unwritten::Conflicting) => Fate::Conflicting,
        Some(Unwritten::TooLarge) => Fate::TooLarge,
        None => Fate::of(one, params.allowed),
    });
    report.extend(fates.lines(check_mode, params.show_values));
    report.extend(notes.iter().map(|note| format!("NOTE: {note}")));
    if !check_mode && fates.replace_values() {
        report.push(format!(
            "until the cluster is compacted, revision {before} has the values that this run has replaced"
        ));
    }
    fates.outcome(report, check_mode)
}
