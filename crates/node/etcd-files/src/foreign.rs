//! Protects the files and units of others, wherever a task would write or remove one.

use crate::apply::Backups;
use crate::disk::{Disk, Entry};
use crate::params::{Attributes, DesiredFile, DesiredPaths};
use etcd_errors::Failure;
use etcd_facts::{ForeignFile, Found, PROGRAM, Part, Policy};
use etcd_host::{access, mark};
use std::path::Path;

/// The files of others among those of a task.
#[derive(Debug, Default)]
pub(crate) struct Foreign {
    refused: Vec<ForeignFile>,
    kept: Vec<ForeignFile>,
    replaced: Vec<ForeignFile>,
}

impl Foreign {
    /// Finds them, and takes those that stay out of the desired state.
    pub(crate) fn sort_out(desired: &mut DesiredPaths, policy: Policy) -> Self {
        let mut foreign = Self::default();
        desired.files.retain_mut(|file| foreign.admits(file, policy));
        desired.config.take_if(|file| !foreign.admits(file, policy));
        foreign
    }

    fn admits(&mut self, file: &mut DesiredFile, policy: Policy) -> bool {
        let Some(found) = mark::foreign(&file.path) else { return true };
        // A removal has no reason to touch a job of others. It needs the member's files gone.
        let is_needed = file.present.is_some() || matches!(mark::part(&file.path), Some(Part::Unit | Part::Config));
        let is_default = policy == Policy::Refuse && file.present.is_some() && mark::is_packaged_default(&file.path);
        let policy = if is_default { Policy::Backup } else { policy };
        match policy {
            Policy::Replace => return true,
            Policy::Backup if is_needed => {
                // It may have passwords.
                (file.backup, file.sensitive) = (true, true);
                self.replaced.push(found);
                return true;
            }
            Policy::Refuse if file.present.is_some() => self.refused.push(found),
            Policy::Backup | Policy::Refuse | Policy::Keep => self.kept.push(found),
        }
        false
    }

    /// The removal that frees a path for a job, if a file of others is there and may go.
    pub(crate) fn reserve(&mut self, path: &Path, policy: Policy) -> Option<DesiredFile> {
        let found = mark::foreign(path)?;
        match policy {
            Policy::Replace | Policy::Keep => None,
            Policy::Refuse => {
                self.refused.push(found);
                None
            }
            Policy::Backup => {
                self.replaced.push(found);
                Some(DesiredFile { path: path.to_owned(), present: None, sensitive: true, backup: true })
            }
        }
    }

    /// Lets the plan treat links like files: those of others that it replaces, and our own that it removes.
    pub(crate) fn unlink(&self, desired: &DesiredPaths, disk: &mut Disk) {
        let attributes = Attributes { uid: 0, gid: 0, mode: 0o777 };
        for found in self.replaced.iter().filter(|found| found.path.is_symlink()) {
            disk.entries.insert(found.path.clone(), Entry::File(attributes, found.to_string().into_bytes().into()));
        }
        for file in desired.files.iter().filter(|file| file.present.is_none() && mark::is_own_link(&file.path)) {
            disk.entries.insert(file.path.clone(), Entry::File(attributes, Vec::new().into()));
        }
    }

    /// Whether the unit is one of others, which is neither enabled, started, disabled nor stopped.
    pub(crate) fn has_unit(&self, name: &str) -> bool {
        self.kept.iter().any(|found| found.path.ends_with(name))
    }

    /// Fails if a file may not be replaced.
    pub(crate) fn refuse(&self) -> Result<(), Failure> {
        refused(mark::refusal("this host", &Vec::from_iter(&self.refused)))
    }

    /// Says what stays, and where the copies are.
    pub(crate) fn warnings(&self, copies: &Backups) -> Vec<String> {
        let kept = self.kept.iter().map(|found| match &found.found {
            Found::Hidden(unit) => unit.display().to_string(),
            _ => found.to_string(),
        });
        let kept = kept.map(|what| format!("{what} stays as it is, because quorum.etcd has not written it"));
        let replaced = self.replaced.iter().filter_map(|found| {
            let (path, copy) = (found.path.display(), copies.get(&found.path)?.display());
            Some(format!("quorum.etcd had not written {path}: its copy is {copy}"))
        });
        kept.chain(replaced).collect()
    }
}

/// Refuses to install timers, which run the collection's executable as root, if another user could replace that.
pub(crate) fn refuse_exposed(desired: &DesiredPaths) -> Result<(), Failure> {
    let mut written = desired.files.iter().filter(|file| file.present.is_some());
    let program = written.find_map(|file| match mark::part(&file.path)? {
        Part::Program => Some(file.path.as_path()),
        Part::Job(_) => Some(Path::new(PROGRAM)),
        _ => None,
    });
    let exposed: Vec<_> = program.into_iter().flat_map(access::exposed).collect();
    refused(access::exposed_refusal("this host", &Vec::from_iter(&exposed)))
}

fn refused(refusal: Option<etcd_errors::Refusal>) -> Result<(), Failure> {
    let Some(refusal) = refusal else { return Ok(()) };
    Err(Failure::from(refusal).context("nothing was written"))
}
