//! The files that change with the release: the member's configuration, and the command in its unit.

use etcd_config::catalogue::{Severity, check, normalise, translate};
use etcd_config::file;
use etcd_config::version::Version;
use etcd_errors::{Failure, Playbook, refused};
use etcd_facts::Object;
use etcd_os::files::{unwritten, write_atomic};
use etcd_os::systemd::Unit;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// The start of the line with a unit's command.
const COMMAND: &str = "ExecStart=";

/// The file of the member's unit.
pub(super) struct UnitFile {
    path: PathBuf,
    text: String,
    /// The path of etcd in its command.
    pub(super) etcd: PathBuf,
}

impl UnitFile {
    pub(super) fn read(unit: &Unit) -> Result<Self, Failure> {
        let path = PathBuf::from(&unit.fragment_path);
        let text = read(&path)?;
        let command = text.lines().find_map(|line| line.strip_prefix(COMMAND));
        let etcd = command.and_then(|command| command.split_whitespace().next()).map(PathBuf::from);
        let etcd = etcd.ok_or_else(|| {
            refused!(MemberNotSetUp, write = Playbook::Etcd.run().tag("etcd_conf");
                "{} starts no etcd: write it again with {write}", path.display())
        })?;
        Ok(Self { path, text, etcd })
    }

    /// Makes the unit start etcd from this path. Returns whether that has changed the file.
    pub(super) fn start_with(&self, etcd: &Path) -> Result<bool, Failure> {
        if self.etcd == etcd {
            return Ok(false);
        }
        let command = |etcd: &Path| format!("{COMMAND}{}", etcd.display());
        write(&self.path, &self.text.replacen(&command(&self.etcd), &command(etcd), 1))?;
        Ok(true)
    }
}

/// The member's configuration with the keys of another version.
pub(super) struct Configuration<'a> {
    path: &'a Path,
    config: Object,
    /// The new content of the file. `None` if it does not change.
    text: Option<String>,
}

impl<'a> Configuration<'a> {
    pub(super) fn of(path: &'a Path, version: Version) -> Result<Self, Failure> {
        let text = read(path)?;
        let failed = |problem: &dyn std::fmt::Display| {
            refused!(MemberNotSetUp, write = Playbook::Etcd.run().tag("etcd_conf");
                "{} is {problem}: write it again with {write}", path.display())
        };
        let (config, changes) = translate(version, &file::parse(&text).map_err(|error| failed(&error))?);
        if changes.is_empty() {
            return Ok(Self { path, config, text: None });
        }
        // The comment at the top says who manages the file.
        let top: String = text.split_inclusive('\n').take_while(|line| line.starts_with('#')).collect();
        let yaml = file::to_yaml(&normalise(&config)).map_err(|error| failed(&error))?;
        Ok(Self { path, config, text: Some(top + &yaml) })
    }

    /// Whether the version knows all of its keys.
    pub(super) fn suits(&self, version: Version) -> bool {
        check(Some(version), &self.config).iter().all(|problem| problem.severity != Severity::Refusal)
    }

    pub(super) fn write(&self) -> Result<(), Failure> {
        self.text.as_ref().map_or(Ok(()), |text| write(self.path, text))
    }
}

fn read(path: &Path) -> Result<String, Failure> {
    std::fs::read_to_string(path).map_err(|error| Failure::io(format_args!("read {}", path.display()), error))
}

/// Replaces the content of a file, and keeps its owner and mode.
fn write(path: &Path, text: &str) -> Result<(), Failure> {
    let replace = || {
        let old = std::fs::metadata(path)?;
        write_atomic(path, text.as_bytes(), Some((old.uid(), old.gid())), old.mode() & 0o7777)
    };
    replace().map_err(|error: std::io::Error| unwritten(path, error))
}

#[cfg(test)]
mod tests {
    use super::*;

    const OLD: Version = Version::new(3, 5, 36);
    const NEW: Version = Version::new(3, 6, 17);

    #[test]
    fn the_unit_starts_another_etcd() {
        let scratch = tempfile::tempdir().unwrap();
        let path = scratch.path().join("etcd.service");
        let text = "[Service]\nExecStartPre=/bin/true\nExecStart=/usr/bin/etcd --config-file /etc/etcd/etcd.conf\n";
        std::fs::write(&path, text).unwrap();
        let unit = Unit { fragment_path: path.display().to_string(), ..Unit::default() };
        let file = UnitFile::read(&unit).unwrap();
        assert_eq!(file.etcd, Path::new("/usr/bin/etcd"));
        assert!(!file.start_with(Path::new("/usr/bin/etcd")).unwrap());
        assert!(file.start_with(Path::new("/usr/local/bin/etcd")).unwrap());
        assert_eq!(std::fs::read_to_string(&path).unwrap(), text.replace("/usr/bin", "/usr/local/bin"));
        std::fs::write(&path, "[Service]\n").unwrap();
        assert!(UnitFile::read(&unit).err().unwrap().msg.contains("starts no etcd"));
    }

    #[test]
    fn the_configuration_is_translated_in_both_directions() {
        let scratch = tempfile::tempdir().unwrap();
        let path = scratch.path().join("etcd.conf");
        let text = "# Managed by quorum.etcd.\nname: a\nexperimental-corrupt-check-time: 3600000000000\n";
        std::fs::write(&path, text).unwrap();
        let new = Configuration::of(&path, NEW).unwrap();
        assert!(new.suits(NEW) && !new.suits(OLD));
        new.write().unwrap();
        let written = std::fs::read_to_string(&path).unwrap();
        assert!(written.starts_with("# Managed") && written.contains("\ncorrupt-check-time: "), "{written}");
        Configuration::of(&path, NEW).unwrap().write().unwrap();
        assert_eq!(std::fs::read_to_string(&path).unwrap(), written);
        Configuration::of(&path, OLD).unwrap().write().unwrap();
        let written = std::fs::read_to_string(&path).unwrap();
        assert!(written.contains("\nexperimental-corrupt-check-time: 3600000000000"), "{written}");
    }
}
