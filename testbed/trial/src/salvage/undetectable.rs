//! An older page within a value looks like bytes that the client has written. If no other file has the value, the damaged
//! directory is one that a sound cluster could have left. The judge counts exactly that case, and fails on any other.

use super::Sample;
use super::damage::{PAGE, SECTOR};
use super::image::{Content, DB};
use super::journal::Moment;
use super::scene::Scene;
use anyhow::Result;
use etcd_salvage::Report;
use std::fmt::{self, Display, Formatter};
use std::path::Path;

/// The fewest bytes by which a page is recognized in a value.
const RECOGNIZED: usize = 4;

/// A result whose only fault is such a page.
#[derive(Debug)]
pub struct StaleValue;

impl Display for StaleValue {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.write_str("a value has a stale page, and no other file has a copy of that value")
    }
}

impl std::error::Error for StaleValue {}

/// Whether a result is a state of the cluster but for such pages.
pub(super) fn explains(sample: &Sample, scene: &Scene, report: &Report, found: &Moment) -> Result<bool> {
    let copies = other_files(sample, scene, report)?;
    let has_copy = |value: &[u8]| copies.iter().any(|file| position(file.used(), value).is_some());

    Ok(scene.journal.iter().filter(|moment| moment.revision == found.revision).any(|moment| {
        let mut mended = found.clone();
        for (name, key) in &mut mended.keys {
            let right = moment.keys.get(name).map(|right| &right.value).filter(|right| **right != key.value);
            if let Some(right) = right.filter(|right| is_stale(sample, &key.value, right) && !has_copy(right)) {
                key.value.clone_from(right);
            }
        }
        mended == *moment
    }))
}

/// The logs, the backups of this cluster, and the databases without damage.
fn other_files(sample: &Sample, scene: &Scene, report: &Report) -> Result<Vec<Content>> {
    let is_foreign = |path: &Path| report.to_string().contains(&format!("{} has other members", path.display()));
    let backups = sample.backups.iter().filter(|path| !is_foreign(path));
    let mut files = backups.map(|path| Content::read(path)).collect::<Result<Vec<_>>>()?;

    let is_whole = |db: &&Content| scene.members.iter().any(|member| member.last.0.get(Path::new(DB)) == Some(db));
    for image in &sample.members {
        files.extend(image.paths("wal").iter().map(|path| image.0[path].clone()));
        files.extend(image.0.get(Path::new(DB)).filter(is_whole).cloned());
    }
    Ok(files)
}

/// Whether a value differs from the right one only by stale pages that do not give themselves away.
fn is_stale(sample: &Sample, value: &[u8], right: &[u8]) -> bool {
    if value.len() != right.len() {
        return false;
    }
    let mut expected = right.to_vec();
    for (id, page) in &sample.stale_pages {
        let Some(start) = position(value, &page[..RECOGNIZED]) else { continue };
        let (within, padding) = page.split_at(PAGE.min(value.len() - start));

        let has_header = page.starts_with(&(*id as u64).to_le_bytes());
        let has_zeroed_sector = within.chunks(SECTOR).any(|sector| sector.iter().all(|byte| *byte == 0));
        if !has_header && !has_zeroed_sector && padding.iter().all(|byte| *byte == 0) {
            expected[start..][..within.len()].copy_from_slice(within);
        }
    }
    expected == value
}

fn position(bytes: &[u8], part: &[u8]) -> Option<usize> {
    bytes.windows(part.len()).position(|window| window == part)
}
