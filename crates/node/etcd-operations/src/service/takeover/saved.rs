//! Copies of the files that a takeover replaces, and the record of an unfinished one.

use crate::service::params::ServiceParams;
use etcd_errors::Failure;
use etcd_facts::Job;
use etcd_host::mark::PACKAGE_HOLDS;
use etcd_host::{mark, unit_file};
use etcd_os::files;
use etcd_os::systemd::{UNITS, Unit, systemctl};
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use std::fs::{self, File, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};

pub(super) const DIRECTORY: &str = unit_file::TAKEOVER;
/// The first line of the old unit during a takeover.
pub(super) const INTERIM: &str = "# The unit from before a takeover by quorum.etcd, until the next run finishes that.";
/// What a takeover may write beside the configuration file.
const BESIDE: [&str; 8] =
    ["ca.crt", "server.crt", "server.key", "peer-ca.crt", "peer.crt", "peer.key", "etcd.pass", "member.json"];

/// The record. It exists from before the first change until the member serves with one of the units.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Saved {
    /// The name of the old unit.
    pub(super) unit: String,
    enabled: bool,
    /// The old unit with its drop-ins, which reads a copy of the configuration file, and owns the data whoever did before.
    independent: String,
    /// The files in the order in which they are put back, each with its mode if it existed.
    files: Vec<(PathBuf, Option<u32>)>,
}

fn inside(name: &str) -> PathBuf {
    Path::new(DIRECTORY).join(name)
}

fn copy_of(path: &Path) -> PathBuf {
    inside("before").join(path.strip_prefix("/").unwrap_or(path))
}

fn failed(error: io::Error) -> Failure {
    Failure::io(format!("save or replace the old unit and its files, whose copies are in {DIRECTORY}"), error)
}

pub(super) fn lock() -> Result<File, Failure> {
    let lock =
        files::create_directories(Path::new(DIRECTORY), 0o777).and_then(|()| File::open(DIRECTORY)).map_err(failed)?;
    lock.lock().map(|()| lock).map_err(failed)
}

/// The member's directories.
pub(super) fn directories(params: &ServiceParams) -> Vec<&Path> {
    let apart = params.wal_dir.as_deref().filter(|wal| !wal.starts_with(&params.data_dir));
    std::iter::once(params.data_dir.as_path()).chain(apart).collect()
}

impl Saved {
    pub(super) fn exists() -> bool {
        inside("unfinished.json").exists()
    }

    pub(super) fn read() -> Result<Option<Self>, Failure> {
        files::read_parsed(&inside("unfinished.json"), |text| serde_json::from_str(text))
            .map_err(|problem| Failure::io("read the record of the takeover", problem))
    }

    /// Saves the files, and replaces the old unit with one that does not need them.
    pub(super) fn create(params: &ServiceParams, unit: &Unit) -> Result<(), Failure> {
        let create = || {
            let drop_ins = unit_file::own_drop_ins(unit);
            let mut paths = vec![params.files.config_file.clone(), "/etc/profile.d/etcdctl.sh".into()];
            paths.extend(BESIDE.map(|name| params.files.config_file.with_file_name(name)));
            paths.extend(PACKAGE_HOLDS.map(PathBuf::from));
            let settings = Job::ALL.into_iter().filter(|job| job.is_base()).map(Job::settings_file);
            paths.extend(settings.filter(|path| mark::is_ours(path)));
            paths.extend(drop_ins.iter().cloned());
            paths.push(Path::new(UNITS).join(&unit.name));
            let files = paths
                .into_iter()
                .map(|path| Ok((path.clone(), save(&path, path == params.files.config_file)?)))
                .collect::<io::Result<_>>()?;
            let saved = Self {
                unit: unit.name.clone(),
                enabled: unit.is_enabled(),
                independent: independent(params, unit, &drop_ins)?,
                files,
            };
            files::write_atomic(&inside("unfinished.json"), &serde_json::to_vec_pretty(&saved)?, None, 0o600)?;
            saved.write_independent()?;
            drop_ins.iter().try_for_each(|path| files::remove(path))?;
            open_directory(files::parent(&params.files.config_file))
        };
        create().map_err(failed)
    }

    fn write_independent(&self) -> io::Result<()> {
        files::write_atomic(&Path::new(UNITS).join(&self.unit), self.independent.as_bytes(), None, 0o600)
    }

    /// Puts the new unit in place.
    pub(super) fn install_unit(&self) -> Result<(), Failure> {
        let text = fs::read(inside(unit_file::NAME)).map_err(failed)?;
        files::write_atomic(Path::new(unit_file::PATH), &text, None, 0o644).map_err(failed)
    }

    /// Makes the old unit the one that starts at boot.
    pub(super) fn restore_units(&self) -> Result<(), Failure> {
        let is_ours = unit_file::is_ours();
        self.write_independent().map_err(failed)?;
        systemctl(&["daemon-reload"])?;
        if is_ours && (self.unit != unit_file::NAME || !self.enabled) {
            if self.enabled {
                systemctl(&["enable", "--quiet", &self.unit])?;
            }
            systemctl(&["disable", "--quiet", unit_file::NAME])?;
        }
        if is_ours && self.unit != unit_file::NAME {
            files::remove(Path::new(unit_file::PATH)).map_err(failed)?;
        }
        Ok(())
    }

    /// Puts all files back, the unit last, and ends the takeover.
    pub(super) fn restore_files(&self) -> Result<(), Failure> {
        let restore = |(path, mode): &(PathBuf, Option<u32>)| match mode {
            Some(mode) => {
                let owner = fs::metadata(copy_of(path)).map(|copy| (copy.uid(), copy.gid()))?;
                files::write_atomic(path, &fs::read(copy_of(path))?, Some(owner), *mode)
            }
            None => files::existing(files::remove(path)).map(drop),
        };
        self.files.iter().try_for_each(restore).map_err(failed)?;
        self.close()
    }

    /// Ends the takeover. The copies stay.
    pub(super) fn close(&self) -> Result<(), Failure> {
        files::existing(files::remove(&inside(unit_file::NAME)))
            .and_then(|_| files::remove(&inside("unfinished.json")))
            .map_err(failed)
    }
}

/// Copies a file, and returns its mode if it exists. Only the configuration file may have to be read by the old unit's user.
fn save(path: &Path, is_read: bool) -> io::Result<Option<u32>> {
    let Some(found) = files::existing(fs::metadata(path))? else { return Ok(None) };
    let (copy, mode) = (copy_of(path), found.mode() & 0o777);
    files::create_directories(files::parent(&copy), 0o777)?;
    files::write_atomic(
        &copy,
        &fs::read(path)?,
        Some((found.uid(), found.gid())),
        if is_read { mode } else { mode & 0o700 },
    )?;
    Ok(Some(mode))
}

/// systemd reads a unit with its drop-ins like one file.
fn independent(params: &ServiceParams, unit: &Unit, drop_ins: &[PathBuf]) -> io::Result<String> {
    let parts = std::iter::once(Path::new(&unit.fragment_path)).chain(drop_ins.iter().map(PathBuf::as_path));
    let text = parts.map(fs::read_to_string).collect::<io::Result<Vec<_>>>()?.join("\n");
    let config_file = &params.files.config_file;
    let text = redirected(&text, &config_file.to_string_lossy(), &copy_of(config_file).to_string_lossy());
    let owner = fs::metadata(params.data_dir.join("member"))?;
    let paths = directories(params).into_iter().map(|path| unit_file::word(&path.to_string_lossy())).join(" ");
    Ok(format!(
        "{INTERIM}\n{text}\n[Service]\nExecStartPre=+/bin/chown -R -H {}:{} {paths}\n",
        owner.uid(),
        owner.gid()
    ))
}

/// Replaces a path, but not the start of a longer one.
fn redirected(text: &str, path: &str, copy: &str) -> String {
    let mut parts = text.split(path);
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |done, rest| {
        let is_longer = rest.starts_with(|next: char| next.is_alphanumeric() || "._-/".contains(next));
        done + if is_longer { path } else { copy } + rest
    })
}

/// The directory becomes readable for all. So what only its mode has protected gets that protection itself.
fn open_directory(directory: &Path) -> io::Result<()> {
    let Some(found) = files::existing(fs::metadata(directory))? else {
        return files::create_directories(directory, 0o777);
    };
    if found.mode() & 0o001 != 0 {
        return Ok(());
    }
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let own = entry.metadata()?;
        // The directory's owner or group may have read it as one of the others.
        if !own.is_symlink() && (own.uid() == found.uid() || own.gid() == found.gid()) {
            fs::set_permissions(entry.path(), Permissions::from_mode(own.mode() & 0o7770))?;
        }
    }
    // The entries may be of any type, so they cannot be opened and synced one by one.
    files::sync_file_system(directory)
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_records_of_earlier_releases_load() {
        for file in etcd_releases::written("var/lib/etcd-takeover/unfinished.json").unwrap() {
            let saved: super::Saved = serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap();
            assert!(saved.unit == "etcd.service" && saved.independent.contains("ExecStart="), "{saved:?}");
        }
    }

    #[test]
    fn only_the_whole_path_is_redirected() {
        let unit = "EnvironmentFile=-/etc/etcd/etcd.conf\nExecStart=etcd --config-file /etc/etcd/etcd.conf.yaml\n";
        let expected = "EnvironmentFile=-/copy\nExecStart=etcd --config-file /etc/etcd/etcd.conf.yaml\n";
        assert_eq!(super::redirected(unit, "/etc/etcd/etcd.conf", "/copy"), expected);
    }
}
