//! Plans the steps from the current state to the desired one. Pure.

use crate::disk::{Disk, Entry};
use crate::params::{Attributes, DesiredFile, DesiredPaths, Present};
use crate::removal;
use crate::steps::{FilePlan, Step};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// Plans the steps: first it creates directories, parents first, then handles files in the order of the options, and
/// finally removes directories, the deepest first.
pub(crate) fn plan(wanted: &DesiredPaths, disk: &Disk) -> FilePlan {
    let mut plan = FilePlan::default();
    plan.steps.extend(disk.leftovers.iter().cloned().map(Step::RemoveLeftover));
    let mut directories: Vec<_> =
        wanted.directories.iter().filter_map(|directory| Some((&directory.path, directory.attributes?))).collect();
    directories.sort_by_key(|(path, _)| path.components().count());
    let mut made = BTreeSet::new();
    for (path, attributes) in directories {
        plan.directory(path, attributes, disk, &mut made);
        let owner = |mode| Attributes { mode, ..attributes };
        let others = disk.others.get(path).into_iter().flatten();
        plan.steps.extend(others.map(|(other, present)| Step::SetAttributes(other.clone(), owner(present.mode))));
    }
    for file in wanted.all_files() {
        match &file.present {
            Some(present) => plan.file(file, present, disk, &made),
            None => removal::file(&mut plan, file, disk),
        }
    }
    removal::directories(&mut plan, wanted, disk);
    plan
}

impl FilePlan {
    fn directory(&mut self, path: &Path, attributes: Attributes, disk: &Disk, made: &mut BTreeSet<PathBuf>) {
        match disk.at(path) {
            Entry::Directory(present) if *present == attributes => {}
            Entry::Directory(_) => self.steps.push(Step::SetAttributes(path.to_owned(), attributes)),
            Entry::File(..) => self.problem(path, "must be a directory, but is a file: move it away"),
            Entry::Other(what) => self.problem(path, format!("must be a directory, but {what}")),
            Entry::Missing => {
                let mut above: Vec<&Path> = path.ancestors().skip(1).collect();
                above.reverse();
                for above in above {
                    match disk.at(above) {
                        Entry::Missing if made.insert(above.to_owned()) => {
                            self.steps.push(Step::CreateDirectory(above.to_owned(), None));
                        }
                        Entry::Missing | Entry::Directory(_) => {}
                        Entry::File(..) => return self.problem(above, "is a file, not a directory"),
                        Entry::Other(what) => return self.problem(above, what),
                    }
                }
                made.insert(path.to_owned());
                self.steps.push(Step::CreateDirectory(path.to_owned(), Some(attributes)));
            }
        }
    }

    fn file(&mut self, file: &DesiredFile, present: &Present, disk: &Disk, made: &BTreeSet<PathBuf>) {
        let parent = file.path.parent().unwrap_or(Path::new("/"));
        match disk.at(parent) {
            Entry::Directory(_) => {}
            Entry::Missing if made.contains(parent) => {}
            Entry::Missing => {
                let (parent, path) = (parent.display(), file.path.display());
                self.missing.push(format!("the directory {parent} for {path} does not exist; add it to directories"));
            }
            Entry::File(..) => return self.problem(parent, "is a file, not a directory"),
            Entry::Other(what) => return self.problem(parent, what),
        }
        let write = |keep_previous| Step::WriteFile {
            path: file.path.clone(),
            content: present.content.clone(),
            attributes: present.attributes,
            keep_previous,
        };
        match disk.at(&file.path) {
            Entry::Missing => self.steps.push(write(false)),
            Entry::File(_, content) if *content != present.content => self.steps.push(write(file.backup)),
            Entry::File(found, _) if *found != present.attributes => {
                self.steps.push(Step::SetAttributes(file.path.clone(), present.attributes));
            }
            Entry::File(..) => {}
            Entry::Directory(_) => self.problem(&file.path, "must be a file, but is a directory"),
            Entry::Other(what) => {
                self.problem(&file.path, format!("must be a file, but {what}: remove it, or use another path"));
            }
        }
    }
}
