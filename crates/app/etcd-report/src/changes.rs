//! The history of keys and the largest deletions, as tables.

use etcd_errors::{Command, Setting};
use etcd_facts::KeySelection;
use etcd_facts::changes::{Basis, Changes, Deletion, Event, Interval, Query, Scope};
use etcd_facts::text::columns;
use jiff::Timestamp;

/// An interval of more milliseconds is shown with both ends.
const WIDE_INTERVAL_MILLISECONDS: i64 = 3000;

/// The table with its notes. `restore` runs the playbook of restores for this cluster.
#[must_use]
pub fn lines(changes: &Changes, query: &Query, restore: &Command) -> Vec<String> {
    let mut lines =
        if query.is_for_deletions() { deletions(changes, restore) } else { events(changes, query, restore) };
    let times = changes.events.iter().map(|event| event.time);
    if times.chain(changes.deletions.iter().map(|deletion| deletion.time)).any(is_wide) {
        lines.push("A row with two times happened between them, and was recorded late. Its revision is exact.".into());
    }
    lines.extend(changes.gaps.iter().map(|[first, last]| {
        format!("Revisions {first} to {last} are missing from the recording, so their changes are not shown.")
    }));
    let bases = changes.events.iter().map(|event| &event.basis);
    if bases.chain(changes.deletions.iter().map(|deletion| &deletion.basis)).any(|basis| *basis == Basis::Lost) {
        lines.push(format!(
            "The rows after a lost segment have no undo until the next base. Put their keys back from a snapshot, with {}.",
            Setting::Snapshot
        ));
    }
    lines
}

/// How to see the rows that are left out.
#[must_use]
pub fn more(changes: &Changes) -> Option<String> {
    let (limit, since, until) = (Setting::HistoryLimit, Setting::Since, Setting::Until);
    (changes.left_out > 0).then(|| format!("to see others, raise {limit}, or set {since} and {until}"))
}

/// The command that puts exactly its keys back. `None` if their earlier state is lost, or the deletion of a namespace has not ended.
#[must_use]
pub fn undo(deletion: &Deletion, restore: &Command) -> Option<Command> {
    let selection = Some(deletion.scope.selection(deletion.last)).filter(|_| !is_terminating(deletion))?;
    putting_back(restore, &deletion.basis, deletion.before, &selection)
}

/// The command that undoes one change. `None` if it has created its key, that has a lease, or the earlier state is lost.
#[must_use]
pub fn undo_event(event: &Event, restore: &Command) -> Option<Command> {
    let selection = event.scope.as_ref()?.selection(event.revision);
    let command = putting_back(restore, &event.basis, event.revision - 1, &selection)?;
    Some(if event.size.is_some() { command.set("etcd_restore_overwrite", true) } else { command })
}

fn putting_back(restore: &Command, basis: &Basis, revision: i64, selection: &KeySelection) -> Option<Command> {
    let keys = restore.clone().tag("etcd_keys");
    let command = selection.variables().into_iter().fold(keys, |command, (name, value)| command.set(name, value));
    let command = command.set("etcd_restore_revision", revision);
    match basis {
        Basis::Revisions => Some(command),
        Basis::Timeline(id) => Some(command.set("etcd_restore_timeline", id)),
        Basis::Fingerprint(fingerprint) => Some(command.set("fingerprint", fingerprint)),
        Basis::Lost => None,
    }
}

fn is_terminating(deletion: &Deletion) -> bool {
    deletion.is_open && matches!(deletion.scope, Scope::Namespace(_))
}

/// The line below the row of a deletion.
fn next_step(deletion: &Deletion, restore: &Command) -> Option<String> {
    if is_terminating(deletion) {
        return Some(format!(
            "its deletion has not ended here: when it is gone, a later history has its undo; or put it back with {} and {} {}",
            Setting::Namespace,
            Setting::Revision,
            deletion.before
        ));
    }
    undo(deletion, restore).map(|command| format!("undo: {command}"))
}

/// What a sentence about an empty table speaks of.
fn extent(changes: &Changes) -> &'static str {
    if changes.gaps.is_empty() { "recorded in this period" } else { "among the revisions that could be read" }
}

fn events(changes: &Changes, query: &Query, restore: &Command) -> Vec<String> {
    let Changes { events, left_out, routine, .. } = changes;
    let mut lines = Vec::new();
    if events.is_empty() && *left_out == 0 {
        lines.push(format!("No change of these keys is {}.", extent(changes)));
    } else {
        let rows = events.iter().map(|event| {
            let value = event.value.as_ref().map(|value| format!("value: {value}"));
            let undo = undo_event(event, restore).map(|command| format!("undo: {command}"));
            (event_cells(event), value.into_iter().chain(event.object.clone()).chain(undo).collect())
        });
        lines = table(&["TIME", "REVISION", "CHANGE", "BYTES", "KEY"], rows);
    }
    if let Some(name) = &query.selection.namespace {
        let end = format!("/namespaces/{name}");
        let is_deleted = events.iter().any(|event| event.size.is_none() && event.key.ends_with(&end));
        lines.extend(is_deleted.then(|| {
            format!(
                "Namespace {name} was deleted. The history without {} has the command that puts all of it back.",
                Setting::Namespace
            )
        }));
    }
    let kind = if query.selection.namespace.is_some() { "Events" } else { "keys in /quorum.etcd/" };
    lines.extend((*left_out > 0).then(|| format!("Earlier changes that are left out: {left_out}.")));
    lines.extend((*routine > 0).then(|| format!("Changes of {kind} that are left out: {routine}.")));
    lines
}

fn event_cells(event: &Event) -> Vec<String> {
    let (change, size) = event.size.map_or(("delete", "-".into()), |size| ("put", size.to_string()));
    vec![time(event.time), event.revision.to_string(), change.into(), size, event.key.clone()]
}

fn deletions(changes: &Changes, restore: &Command) -> Vec<String> {
    let Changes { deletions, left_out, routine, .. } = changes;
    let mut lines = Vec::new();
    if deletions.is_empty() && *left_out == 0 {
        let except = if *routine > 0 { ", except for routine ones" } else { "" };
        lines.push(format!("No deletion is {}{except}.", extent(changes)));
    } else {
        let rows =
            deletions.iter().map(|deletion| (deletion_cells(deletion), Vec::from_iter(next_step(deletion, restore))));
        lines = table(&["TIME", "REVISIONS", "KEYS", "DELETED"], rows);
    }
    lines.extend((*left_out > 0).then(|| format!("Smaller or recurring deletions that are left out: {left_out}.")));
    if *routine > 0 {
        lines.push(format!(
            "Deleted keys that are left out as routine: {routine} (with a lease, with an owner in Kubernetes, or in \
             /quorum.etcd/). A prefix shows them."
        ));
    }
    lines
}

fn deletion_cells(deletion: &Deletion) -> Vec<String> {
    let (first, last) = (deletion.before + 1, deletion.last);
    let revisions = if first == last { last.to_string() } else { format!("{first}-{last}") };
    let what = match &deletion.scope {
        Scope::Key(key) => format!("key {key}"),
        Scope::Prefix(prefix) if prefix.is_empty() => "keys without a common prefix".into(),
        Scope::Prefix(prefix) => format!("prefix {prefix}"),
        Scope::Objects(namespace) => format!("objects in namespace {}", namespace.name),
        Scope::Namespace(namespace) if deletion.is_open => format!("namespace {} (Terminating)", namespace.name),
        Scope::Namespace(namespace) => format!("namespace {}", namespace.name),
    };
    vec![time(deletion.time), revisions, deletion.count.to_string(), what]
}

/// Aligns the cells. A row may have lines of its own below it.
fn table(headings: &[&str], rows: impl Iterator<Item = (Vec<String>, Vec<String>)>) -> Vec<String> {
    let headings = (headings.iter().map(ToString::to_string).collect(), Vec::new());
    let (cells, details): (Vec<_>, Vec<_>) = std::iter::once(headings).chain(rows).unzip();
    let rows = columns(&cells).into_iter().zip(details);
    rows.flat_map(|(row, detail)| std::iter::once(row).chain(detail.into_iter().map(|detail| format!("  {detail}"))))
        .collect()
}

fn is_wide(time: Interval) -> bool {
    time.earliest != 0 && time.latest.saturating_sub(time.earliest) > WIDE_INTERVAL_MILLISECONDS
}

fn time(time: Interval) -> String {
    match time.earliest {
        0 if time.latest == 0 => "-".into(),
        0 => format!("before {}", second(time.latest)),
        earliest if is_wide(time) => format!("{} to {}", second(earliest), second(time.latest)),
        _ => second(time.latest),
    }
}

fn second(milliseconds: i64) -> String {
    Timestamp::from_second(milliseconds.div_euclid(1000)).map_or_else(|_| "unknown".into(), |time| time.to_string())
}
