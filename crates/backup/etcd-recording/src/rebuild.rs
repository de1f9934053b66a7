//! Rebuilds the snapshot of a revision or a time from a base and the segments after it, and proves it with etcd's hashes.

/// A rebuild from one base.
mod attempt;
/// Reads the records up to the target, and on to the next hash.
mod collect;
/// The result, and its messages.
mod report;
/// Finds the revision of a target.
mod search;
#[cfg(test)]
mod tests;

pub use report::{Proof, Rebuilt};

use crate::Recording;
use attempt::{Attempt, not_recorded};
use collect::{Collected, collect};
use etcd_catalog::recording::RestorePoint;
use etcd_database::draft::{CheckedDraft, Draft, ProofVerdict};
use etcd_errors::{Failure, Setting, refused};
use etcd_local::disk;
use etcd_os::files::parent;
use etcd_os::paced::PacedTemporary;
use etcd_os::part::PartialFile;
use itertools::Itertools;
use std::path::Path;

/// Writes the snapshot of the target to `dest`, which appears only when it is complete and verified. Its directory also
/// takes the temporary files. `max_size` limits the unpacked base and the result.
///
/// [`RestorePoint::Latest`] is the end of the timeline, so it is refused if a segment before that is missing.
///
/// # Errors
///
/// Refuses a target that the timeline does not have, a missing or damaged file before the target, and revisions that
/// differ from a hash. Kind `io` for the place, and for a disk without room.
pub fn rebuild(
    recording: &mut Recording,
    target: RestorePoint,
    dest: &Path,
    max_size: u64,
) -> Result<Rebuilt, Failure> {
    etcd_snapshots::target::check_file(dest)?;
    let target =
        if target == RestorePoint::Latest { RestorePoint::Revision(recording.timeline().end.revision) } else { target };
    let mut damaged = Vec::new();
    for base in recording.timeline().bases_for(target).cloned().collect_vec() {
        let attempt = Attempt { address: recording.address(&base), base, dest, max_size };
        let (_base, draft) = match attempt.start(recording) {
            Ok(started) => started,
            Err(failure) => {
                damaged.push(failure);
                continue;
            }
        };
        let mut result = collect(recording, &attempt, draft, target).and_then(|collected| attempt.write(collected));
        let warnings = match &mut result {
            Ok(rebuilt) => &mut rebuilt.warnings,
            Err(failure) => &mut failure.warnings,
        };
        warnings.extend(damaged.iter().map(|failure| {
            format!("the earlier base {} was used, with its users and roles: {}", attempt.base.name, failure.msg)
        }));
        return result;
    }
    Err(damaged.into_iter().next().unwrap_or_else(|| not_recorded(recording, target)))
}

impl Attempt<'_> {
    /// The draft reads the unpacked base, which must outlive it.
    fn start(&self, recording: &mut Recording) -> Result<(PacedTemporary, Draft), Failure> {
        let base = recording.unpack_base(&self.base, self.dest, self.max_size)?;
        let file = base.try_clone().map_err(|error| self.failure(error))?;
        Ok((base, Draft::new(file, parent(self.dest)).map_err(|damage| self.failure(damage))?))
    }

    fn write(&self, collected: Collected) -> Result<Rebuilt, Failure> {
        let Collected { draft, reached, hashes, mut warnings } = collected;
        let mut history = draft.finish().map_err(|damage| self.failure(damage))?;
        let checked = history.check(reached.revision, &hashes).map_err(|damage| self.failure(damage))?;
        warnings.extend(self.compare(&checked)?);
        let (dir, name) = (parent(self.dest), self.dest.file_name().unwrap_or_default().to_string_lossy());
        disk::check_room(dir, checked.size, "the rebuilt snapshot", "")?;
        let part = PartialFile::create(dir, &name).map_err(|error| self.failure(error))?;
        let written = history.write(&checked, part.file()).map_err(|damage| self.failure(damage))?;
        // Otherwise the sync may also write the temporary files.
        drop(history);
        part.complete(0o600).map_err(|error| self.failure(error))?;
        let snapshot = written.verify(part.path())?;
        if snapshot.size > self.max_size {
            return Err(refused!(InvalidSnapshot;
                "the snapshot of revision {} has {} bytes, more than {}: raise {}",
                reached.revision, snapshot.size, self.max_size, Setting::MaxSize));
        }
        etcd_snapshots::target::replace(part, self.dest)?;
        Ok(Rebuilt::new(&self.base, reached, snapshot, &checked, &written, warnings))
    }

    /// Refuses revisions that differ from a hash. It only warns if the target is the base, which etcd itself wrote.
    fn compare(&self, checked: &CheckedDraft) -> Result<Option<String>, Failure> {
        let mut proved = self.base.last;
        for (reported, verdict) in &checked.verdicts {
            let found = match verdict {
                ProofVerdict::Equal => {
                    proved = reported.revision;
                    continue;
                }
                ProofVerdict::Ambiguous => continue,
                ProofVerdict::Differs(found) => found,
            };
            let difference = format!(
                "{} and the segments after it have the hash {found} at revision {}, but etcd reported {}",
                self.address, reported.revision, reported.hash
            );
            if checked.revision == self.base.last {
                return Ok(Some(format!("only the base can be relied on: {difference}")));
            }
            return Err(refused!(RecordingDiffers;
                "cannot rebuild revision {}: {difference}; the last proved revision before it is {proved}",
                checked.revision));
        }
        Ok(None)
    }
}
