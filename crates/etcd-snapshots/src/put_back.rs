//! Puts keys back into a running cluster, from a snapshot or from an earlier revision.

/// A namespace of Kubernetes.
mod namespace;
/// Which keys go back.
mod scope;
/// The changes after `until_revision`.
mod undo;

use crate::database::{Keys, Stored};
use crate::keys;
use ansible_protocol::{Context, Failure, Outcome};
use etcd_cluster::block_on;
use etcd_cluster::connection::Connection;
use etcd_facts::KeySelection;
use etcd_facts::changes::Changes;
use etcd_keyspace::{Difference, Live, Unwritten, Writer, differences, shown, too_large};
use scope::Scope;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::PathBuf;
use strum::{EnumIter, IntoEnumIterator};

/// The collection's own keys describe the runs of their time.
const OWN: &[u8] = b"/quorum.etcd/";
/// How many keys of each kind the report names.
const NAMED: usize = 50;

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
    overwrite: bool,
    delete: bool,
    show_values: bool,
    without_hash: bool,
    quota: u64,
    same_history: bool,
}

/// What becomes of a key that differs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, EnumIter)]
#[serde(rename_all = "snake_case")]
enum Fate {
    Created,
    Overwritten,
    Deleted,
    /// Another client has written it since it was read.
    Conflicting,
    /// No member accepts a request of its size.
    TooLarge,
    Leased,
    Differing,
    Extra,
}

impl Fate {
    fn of(one: &Difference<'_>, params: &Params) -> Self {
        match (one.then, one.now) {
            // Without its lease, a lock would never end; and one that has a lease now belongs to a client that lives.
            (then, now) if then.into_iter().chain(now).any(|stored| stored.has_lease) => Self::Leased,
            (_, None) => Self::Created,
            (Some(_), Some(_)) if params.overwrite => Self::Overwritten,
            (Some(_), Some(_)) => Self::Differing,
            (None, Some(_)) if params.delete => Self::Deleted,
            (None, Some(_)) => Self::Extra,
        }
    }

    fn writes(self) -> bool {
        self <= Self::Deleted
    }

    fn heading(self, check_mode: bool) -> String {
        let would_be = if check_mode { "would be " } else { "" };
        match self {
            Self::Created => format!("missing, and {would_be}put back"),
            Self::Overwritten => format!("changed, and {would_be}overwritten"),
            Self::Deleted => format!("new, and {would_be}deleted"),
            Self::Conflicting => "written by another client meanwhile, and left as they are".into(),
            Self::TooLarge => "larger than the members accept, and left as they are".into(),
            Self::Leased => "with a lease, and left to their clients".into(),
            Self::Differing => "changed, and left as they are without etcd_restore_overwrite".into(),
            Self::Extra => "new, and left as they are without etcd_restore_delete".into(),
        }
    }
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
        crate::origin::refuse_foreign(
            &params.connection,
            path,
            params.origin.as_deref().unwrap_or(&path.to_string_lossy()),
        )?;
    }

    let [saved, later] = [&params.path, &params.until_path]
        .map(|path| path.as_ref().map(|path| keys::read(path, &|key| scope.has(key), params.without_hash)).transpose());
    block_on(Box::pin(put_back(&params, &scope, saved?, later?, context.check_mode)))
}

/// The revision and the keys of a file.
type Saved = Option<(i64, Keys)>;

/// The keys at `until_revision`, if that is set. `source` is the revision of the source.
async fn read_later(scope: &Scope<'_>, live: &Live, source: i64, saved: Saved) -> Result<Option<Keys>, Failure> {
    match (scope.selector.selection.until_revision, saved) {
        (None, _) => Ok(None),
        (Some(until), _) if until <= source => Err(Failure::invalid_option(format!(
            "the changes to undo end at revision {until}, which is not after the source, revision {source}: use an earlier source"
        ))),
        (Some(_), Some((_, keys))) => Ok(Some(keys)),
        (Some(until), None) => scope.read(live, until).await.map(Some),
    }
}

async fn put_back(
    params: &Params,
    scope: &Scope<'_>,
    saved: Saved,
    later: Saved,
    check_mode: bool,
) -> Result<Outcome, Failure> {
    let live = Live::connect(&params.connection).await?;
    let (source, revision, mut then) = match (saved, params.path.as_ref().map(|path| path.to_string_lossy())) {
        (Some((revision, keys)), Some(path)) => {
            (format!("{} (revision {revision})", params.origin.as_deref().unwrap_or(&path)), revision, keys)
        }
        _ => {
            let revision = params.revision.unwrap_or_default();
            (format!("revision {revision}"), revision, scope.read(&live, revision).await?)
        }
    };
    let later = Box::pin(read_later(scope, &live, revision, later)).await?;
    let mut now = scope.read(&live, 0).await?;
    for keys in [&mut then, &mut now] {
        keys.retain(|key, _| !key.starts_with(OWN));
    }
    scope.check(&source, &then, &now)?;

    then.retain(|key, _| scope.selector.has(key));
    let mut differences = differences(&then, &now);
    differences.retain(|one| scope.selector.has(one.key));
    let same = then.len() - differences.iter().filter(|one| one.then.is_some()).count();
    let selection = &params.selection;
    let mut report = vec![format!(
        "{source} has {} keys {selection}; the cluster has {same} of them with the same value",
        then.len()
    )];
    if let Some((later, until)) = later.zip(selection.until_revision) {
        report.extend(Box::pin(undo::leave_later(&live, until, &later, &params.recorded, &mut differences)).await);
    }

    let mut due: Vec<&Difference<'_>> = differences.iter().filter(|one| Fate::of(one, params).writes()).collect();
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
    let mut fates: BTreeMap<Fate, Vec<&Difference<'_>>> = Fate::iter().map(|fate| (fate, Vec::new())).collect();
    for one in &differences {
        let fate = match left.get(one.key) {
            Some(Unwritten::Conflicting) => Fate::Conflicting,
            Some(Unwritten::TooLarge) => Fate::TooLarge,
            None => Fate::of(one, params),
        };
        fates.entry(fate).or_default().push(one);
    }

    for (fate, all) in &fates {
        report.extend(listing(&fate.heading(check_mode), all.iter().map(|one| line(one, params.show_values))));
    }
    report.extend(notes.iter().map(|note| format!("NOTE: {note}")));
    let replaced = [Fate::Overwritten, Fate::Deleted].iter().flat_map(|fate| &fates[fate]);
    if !check_mode && replaced.count() > 0 {
        report.push(format!(
            "until the cluster is compacted, revision {before} has the values that this run has replaced"
        ));
    }

    let changed = fates.iter().any(|(fate, all)| fate.writes() && !all.is_empty());
    let names = |all: &Vec<&Difference<'_>>| all.iter().map(|one| shown(one.key)).collect::<Vec<_>>();
    let names: BTreeMap<Fate, Vec<String>> = fates.iter().map(|(fate, all)| (*fate, names(all))).collect();
    let others = if check_mode { "all other keys would be written" } else { "all other keys were written" };
    match too_large(&fates[&Fate::TooLarge], others) {
        Some(failure) => Err(failure.with("changed", changed).with("differences", names).with("report", report)),
        None => Ok(Outcome::new(changed).with("differences", names).with("report", report)),
    }
}

/// The first of these lines below their count and a heading. Empty without any.
fn listing(heading: &str, lines: impl ExactSizeIterator<Item = String>) -> Vec<String> {
    let count = lines.len();
    let heading = (count > 0).then(|| format!("{count} {heading}:"));
    let more = (count > NAMED).then(|| format!("  and {} more", count - NAMED));
    heading.into_iter().chain(lines.take(NAMED)).chain(more).collect()
}

fn line(one: &Difference<'_>, values: bool) -> String {
    let value = |when: &str, stored: Option<&Stored>| {
        stored.filter(|_| values).map(|stored| format!("  {when}: {}", shown(&stored.value))).unwrap_or_default()
    };
    format!("  {}{}{}", shown(one.key), value("then", one.then), value("now", one.now))
}
