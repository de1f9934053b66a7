//! The snapshot of one stopped member, with every entry of its log.

use crate::belonging::Evidence;
use crate::choice::{Choice, Outcome};
use crate::inputs::Inputs;
use crate::log::Log;
use crate::replay::Replay;
use crate::{CRASHING, MemberFiles, SalvageReport, absolute};
use etcd_errors::{Failure, refused};
use etcd_local::scratch::Scratch;
use etcd_os::files;
use etcd_os::part::PartialFile;
use std::path::Path;

impl MemberFiles {
    /// Writes a snapshot that also has the entries which the member did not know to be committed. The caller has to know that this is
    /// the newest log of a majority: the next leader would then commit them.
    ///
    /// # Errors
    ///
    /// Kind `conflict` if the member runs or has no log. Kind `io` without enough space, or if etcd cannot apply the log.
    pub fn write_with_whole_log(&self, etcd: &Path, target: &Path) -> Result<SalvageReport, Failure> {
        let Inputs { databases, mut logs, damage } = Inputs::open(std::slice::from_ref(self), &[], CRASHING)?;
        let owners = logs.iter().filter_map(|log| Some((log.number, log.owner?.node_id))).collect();
        let log = logs.pop().ok_or_else(|| refused!(NoData; "{} has no log", self.data_dir.display()))?;
        let (log, evidence) = (Log::of_one(log), Evidence::read(&databases, damage));

        let (etcd, scratch) = (absolute(etcd)?, Scratch::create(files::parent(target), "salvage", None)?);
        let report =
            match Choice::new(Replay { log: &log, etcd: &etcd, dir: scratch.path() }, evidence, owners)?.make()? {
                Outcome::Made(report) => *report,
                Outcome::Conflict(conflict) => return Err(refused!(NoData; "{}", conflict.sentence)),
            };

        let result = Replay::result_in(scratch.path());
        PartialFile::adopt(&result).map_err(|error| files::unwritten(target, error))?.publish(target)?;
        scratch.remove()?;
        Ok(report)
    }
}
