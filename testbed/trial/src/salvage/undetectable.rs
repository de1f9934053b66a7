//! Some stale pages leave a directory that a sound cluster could have left: one within a value of which no other file has a
//! copy, and a leaf of leases, users or roles that no log reaches. The judge knows them from the damage that was done, and
//! counts them. Any other difference fails.

use super::Sample;
use super::damage::{PAGE, SECTOR};
use super::image::{Content, DB, Image};
use super::journal::Moment;
use super::scene::Scene;
use anyhow::Result;
use etcd_salvage::{Report, Verdict};
use std::fmt::{self, Display, Formatter};
use std::path::Path;

/// The fewest bytes by which a page is recognized in a value.
const RECOGNIZED: usize = 4;

/// A result whose only faults are such pages.
#[derive(Debug)]
pub struct Undetectable;

impl Display for Undetectable {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.write_str("it has a stale page that no other file contradicts")
    }
}

impl std::error::Error for Undetectable {}

/// What a leaf without keys of clients has.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Leaf {
    Leases,
    UsersOrRoles,
}

/// Whether a result is a state of the cluster but for such pages.
pub(super) fn explains(sample: &Sample, scene: &Scene, report: &Report, found: &Moment) -> Result<bool> {
    let copies = other_files(sample, scene, report)?;
    let has_copy = |value: &[u8]| copies.iter().any(|file| position(file.used(), value).is_some());
    let is_alone = is_without_log(sample, scene, report);
    let has_stale = |leaf| is_alone && sample.stale_pages.iter().any(|(id, page)| leaf_of(*id, page) == Some(leaf));

    Ok(scene.journal.iter().filter(|moment| moment.revision == found.revision).any(|moment| {
        let mut mended = found.clone();
        for (name, key) in &mut mended.keys {
            let right = moment.keys.get(name).map(|right| &right.value).filter(|right| **right != key.value);
            if let Some(right) = right.filter(|right| is_stale(sample, &key.value, right) && !has_copy(right)) {
                key.value.clone_from(right);
            }
        }

        if has_stale(Leaf::Leases) {
            mended.leases.clone_from(&moment.leases);
        }
        if has_stale(Leaf::UsersOrRoles) {
            (mended.users, mended.roles) = (moment.users.clone(), moment.roles.clone());
        }
        mended == *moment
    }))
}

/// Whether all logs are damaged, and the result is one database as it was.
fn is_without_log(sample: &Sample, scene: &Scene, report: &Report) -> bool {
    let is_whole = |image: &Image| scene.members.iter().any(|member| member.last.segments() == image.segments());
    let is_unconfirmed = report.verdict == Verdict::Consistent && report.replayed == 0 && report.confirmed_by.is_none();
    is_unconfirmed && !sample.members.iter().any(is_whole)
}

/// By the header of a page, and the flags and the length of the name of its first element.
fn leaf_of(id: usize, page: &[u8]) -> Option<Leaf> {
    let is_leaf = has_header(id, page) && page[8] == 2 && page[16] == 0;
    match page[24] {
        8 if is_leaf => Some(Leaf::Leases),
        ..8 if is_leaf => Some(Leaf::UsersOrRoles),
        _ => None,
    }
}

fn has_header(id: usize, page: &[u8]) -> bool {
    page.starts_with(&(id as u64).to_le_bytes())
}

/// The logs, the backups of this cluster, and the databases without damage.
fn other_files(sample: &Sample, scene: &Scene, report: &Report) -> Result<Vec<Content>> {
    let is_foreign = |path: &Path| report.to_string().contains(&format!("{} has other members", path.display()));
    let backups = sample.backups.iter().filter(|path| !is_foreign(path));
    let mut files = backups.map(|path| Content::read(path)).collect::<Result<Vec<_>>>()?;

    let is_whole = |db: &&Content| scene.members.iter().any(|member| member.last.0.get(Path::new(DB)) == Some(db));
    for image in &sample.members {
        files.extend(image.segments());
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

        let has_zeroed_sector = within.chunks(SECTOR).any(|sector| sector.iter().all(|byte| *byte == 0));
        if !has_header(*id, page) && !has_zeroed_sector && padding.iter().all(|byte| *byte == 0) {
            expected[start..][..within.len()].copy_from_slice(within);
        }
    }
    expected == value
}

fn position(bytes: &[u8], part: &[u8]) -> Option<usize> {
    bytes.windows(part.len()).position(|window| window == part)
}
