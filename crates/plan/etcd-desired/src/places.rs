//! The controller's directories for certificate authorities, snapshots and release archives: next to the inventory, but
//! never in a directory that Ansible reads as an inventory, because it would read every file in it.

use etcd_os::files::resolved;
use serde::Serialize;
use std::path::{Path, PathBuf};

/// The location of the inventory.
#[derive(Debug)]
pub(crate) struct Places {
    /// The directory of the inventory's file. Without one, as with a list of hosts, the current directory.
    pub(crate) dir: PathBuf,
    /// Without an inventory file, the directory of the playbook, whose `files` is used where it exists already.
    pub(crate) playbook: Option<PathBuf>,
    /// The values of `-i`: files, directories, or lists of hosts.
    pub(crate) sources: Vec<String>,
}

/// The directories.
#[derive(Debug, Default, Serialize)]
pub(crate) struct Files {
    /// For certificate authorities.
    pub(crate) pki: PathBuf,
    /// For fetched snapshots.
    pub(crate) backups: PathBuf,
    /// For what `etcd_diagnose` collects.
    pub(crate) diagnoses: PathBuf,
    /// For fetched release archives.
    pub(crate) releases: PathBuf,
    /// For the files of monitoring servers that Ansible does not manage.
    pub(crate) monitoring: PathBuf,
}

impl Places {
    /// `inventory` is no path if the inventory is a list of hosts: Ansible then calls it `None`.
    pub(crate) fn new(inventory: Option<PathBuf>, current: PathBuf, playbook: PathBuf, sources: Vec<String>) -> Self {
        match inventory.filter(|dir| dir.is_absolute()) {
            Some(dir) => Self { dir, playbook: None, sources },
            None => Self { dir: current, playbook: Some(playbook), sources },
        }
    }

    pub(crate) fn files(&self) -> Files {
        Files {
            pki: self.of("pki"),
            backups: self.of("backups"),
            diagnoses: self.of("diagnoses"),
            releases: self.of("releases"),
            monitoring: self.of("monitoring"),
        }
    }

    /// `files/NAME` next to the inventory file. If that is in an inventory directory and does not exist yet, `NAME` in
    /// `DIRECTORY.files` instead.
    fn of(&self, name: &str) -> PathBuf {
        let inside = self.dir.join("files").join(name);
        let beside = self.playbook.as_ref().map(|dir| dir.join("files").join(name));
        match (self.outside(), beside) {
            (Some(outside), _) if !inside.exists() => outside.join(name),
            (_, Some(beside)) if !inside.exists() && beside.exists() => beside,
            _ => inside,
        }
    }

    /// Warnings about existing directories that Ansible reads as inventory, or deletes with the collection.
    pub(crate) fn advice(&self) -> Vec<String> {
        let names = ["pki", "backups", "diagnoses", "releases", "monitoring"];
        names.into_iter().filter_map(|name| self.misplaced(name)).collect()
    }

    fn misplaced(&self, name: &str) -> Option<String> {
        let inside = self.dir.join("files").join(name);
        if let Some(playbook) = &self.playbook {
            let is_installed = playbook.components().any(|part| part.as_os_str() == "ansible_collections");
            let found = Some(self.of(name)).filter(|found| is_installed && *found != inside)?;
            let (found, inside) = (found.display(), inside.display());
            return Some(format!(
                "{found} is in the installed collection, and the next installation would delete it: move it to {inside}"
            ));
        }

        let outside = inside.exists().then(|| self.outside())??.join(name);
        let (inside, outside) = (inside.display(), outside.display());
        Some(format!(
            "{inside} is in a directory that Ansible reads as an inventory: move it to {outside}, which is used once the old \
             directory does not exist any more"
        ))
    }

    /// `DIRECTORY.files` next to the inventory directory; none if the inventory is a file.
    fn outside(&self) -> Option<PathBuf> {
        let dir = resolved(&self.dir);
        let directories =
            self.sources.iter().map(|source| resolved(Path::new(source))).filter(|source| source.is_dir());
        let source =
            directories.filter(|source| dir.starts_with(source)).min_by_key(|source| source.as_os_str().len())?;
        let name = source.file_name()?.to_string_lossy().into_owned();
        Some(source.with_file_name(format!("{name}.files")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs::{create_dir_all, write};

    #[test]
    fn directories_are_outside_of_inventory_directories() {
        let temporary = tempfile::tempdir().unwrap();
        let root = temporary.path().canonicalize().unwrap();
        let prod = root.join("inventories/prod");
        create_dir_all(prod.join("more")).unwrap();
        write(prod.join("hosts.yml"), "").unwrap();
        let pki = |dir: &Path, sources: &[&Path]| {
            let sources = sources.iter().map(|source| source.display().to_string()).collect();
            Places::new(Some(dir.to_owned()), root.clone(), root.clone(), sources).files().pki
        };
        let outside = root.join("inventories/prod.files/pki");
        let inside = prod.join("files/pki");
        assert_eq!(pki(&prod, &[&prod.join("hosts.yml")]), inside);
        assert_eq!(pki(&prod, &[&prod]), outside);
        assert_eq!(pki(&prod.join("more"), &[&prod, &prod.join("more")]), outside);
        assert_eq!(pki(&prod, &[Path::new("a,b")]), inside);
        // Each inventory has its own authority.
        let stage = root.join("inventories/stage");
        create_dir_all(&stage).unwrap();
        assert_eq!(pki(&stage, &[&prod, &stage]), root.join("inventories/stage.files/pki"));
        // An existing directory is still used.
        let of_prod = || Places::new(Some(prod.clone()), root.clone(), root.clone(), vec![prod.display().to_string()]);
        assert!(of_prod().advice().is_empty());
        create_dir_all(&inside).unwrap();
        assert_eq!(of_prod().files().pki, inside);
        assert!(of_prod().advice()[0].contains(&format!("move it to {}", outside.display())));
    }

    #[test]
    fn without_an_inventory_file_nothing_is_written_to_the_collection() {
        let temporary = tempfile::tempdir().unwrap();
        let playbooks = temporary.path().join("ansible_collections/quorum/etcd/playbooks");
        let current = temporary.path().join("here");
        let places = || Places::new(Some("None".into()), current.clone(), playbooks.clone(), vec!["10.0.0.1,".into()]);
        let here = current.join("files");
        assert_eq!((places().files().pki, places().files().backups), (here.join("pki"), here.join("backups")));
        assert!(places().advice().is_empty());
        // An authority that is there from before is found, and the user told to move it.
        create_dir_all(playbooks.join("files/pki")).unwrap();
        assert_eq!(
            (places().files().pki, places().files().backups),
            (playbooks.join("files/pki"), here.join("backups"))
        );
        let advice = places().advice();
        assert!(
            advice.len() == 1 && advice[0].ends_with(&format!("move it to {}", here.join("pki").display())),
            "{advice:?}"
        );
    }
}
