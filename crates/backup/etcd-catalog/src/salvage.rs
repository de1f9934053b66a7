//! Which backups a salvage is offered.
//!
//! A salvage needs the backup that the members' log continues. That is the one that was taken last: after a restore by hand,
//! those with higher revisions are from before the restore.

use crate::choice::NamedSnapshot;
use crate::lineage::Lineage;
use crate::recording::TimelineFile;
use crate::series::SeriesEntry;
use jiff::Timestamp;
use std::cmp::Reverse;
use std::path::PathBuf;

/// The plain backups of a cluster ID and the last base of its recording, in the order in which to try them. Without an ID,
/// nothing shows which of them belong to the data.
#[must_use]
pub fn candidates(
    cluster_id: Option<u64>,
    backups: Vec<PathBuf>,
    recording: Vec<PathBuf>,
    now: Timestamp,
) -> Vec<PathBuf> {
    let own = Lineage::of(cluster_id.map(|id| format!("{id:016x}")));
    let is_own = |saved: &NamedSnapshot<PathBuf>| saved.lineage.id() == own.id();

    let last_base = ordered(recording.into_iter().filter_map(plain_base).filter(is_own), now).into_iter().next();
    let all = backups.into_iter().filter_map(plain_backup).filter(is_own).chain(last_base);
    ordered(all, now).into_iter().map(|saved| saved.item).collect()
}

/// The one that was taken last, and then the others from the highest revision down. A time in the future proves nothing.
pub(crate) fn ordered<T>(all: impl Iterator<Item = NamedSnapshot<T>>, now: Timestamp) -> Vec<NamedSnapshot<T>> {
    let mut all = Vec::from_iter(all);
    all.sort_by_key(|saved| Reverse(saved.entry.position(now)));

    let dated = all.iter().enumerate().filter(|(_, saved)| !saved.entry.is_ahead(now));
    if let Some((last, _)) = dated.min_by_key(|(_, saved)| Reverse(saved.entry.taken)) {
        all[..=last].rotate_right(1);
    }
    all
}

fn plain_backup(path: PathBuf) -> Option<NamedSnapshot<PathBuf>> {
    let (_, lineage, entry) = Lineage::split(path.file_name()?.to_str()?)?;
    entry.name.ends_with(".db").then_some(NamedSnapshot { lineage, entry, item: path })
}

fn plain_base(path: PathBuf) -> Option<NamedSnapshot<PathBuf>> {
    let (_, piece) = TimelineFile::read_any(path.file_name()?.to_str()?)?;
    let is_usable = piece.is_base() && !piece.is_encrypted();
    let entry = SeriesEntry { taken: piece.time, revision: piece.last, name: piece.name };
    is_usable.then_some(NamedSnapshot { lineage: piece.lineage, entry, item: path })
}
