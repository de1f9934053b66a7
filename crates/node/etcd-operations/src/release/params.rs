//! The module's options.

use etcd_config::upgrade::{defect, without_defect};
use etcd_config::version::{NotAVersion, Version};
use etcd_errors::{Failure, refused};
use etcd_host::release::Releases;
use serde::Deserialize;
use std::path::PathBuf;

/// The options.
#[derive(Clone, Debug, Deserialize)]
pub struct ReleaseParams {
    pub(crate) state: State,
    pub(crate) archive: Option<PathBuf>,
    pub(crate) packages: Option<Vec<String>>,
    pub(crate) version: Option<RequestedVersion>,
    #[serde(default)]
    pub(crate) series: Vec<RequestedVersion>,
    #[serde(default)]
    pub(crate) new_cluster: bool,
    pub(crate) sha256: Option<String>,
    pub(crate) directory: PathBuf,
    pub(crate) bin_dir: PathBuf,
    pub(crate) binary: String,
    pub(crate) user: String,
}

/// The option `state`.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub(crate) enum State {
    /// Unpacked, and the current release.
    Present,
    /// Unpacked.
    Staged,
    Absent,
}

/// The option `version`.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq, derive_more::Display)]
#[serde(try_from = "String")]
pub(crate) enum RequestedVersion {
    /// One version, such as 3.6.14.
    Version(Version),
    /// Any version of a series, such as 3.6.
    #[display("{}.{}", _0.major, _0.minor)]
    Series(Version),
}

impl RequestedVersion {
    pub(crate) fn fits(self, found: Version) -> bool {
        match self {
            Self::Version(version) => version == found,
            Self::Series(version) => version.series() == found.series(),
        }
    }

    pub(crate) fn series(self) -> (u16, u16) {
        let (Self::Version(version) | Self::Series(version)) = self;
        version.series()
    }

    /// The version, if only one fits.
    pub(crate) fn version(self) -> Option<Version> {
        match self {
            Self::Version(version) => Some(version),
            Self::Series(_) => None,
        }
    }
}

impl TryFrom<String> for RequestedVersion {
    type Error = NotAVersion;

    fn try_from(text: String) -> Result<Self, NotAVersion> {
        let version: Version = text.parse()?;
        // The rest is a pre-release, or the revision of a distribution.
        let numbers = text.split(['-', '+', '~']).next().unwrap_or_default();
        Ok(if numbers.matches('.').count() == 1 { Self::Series(version) } else { Self::Version(version) })
    }
}

impl ReleaseParams {
    /// This version and the newest series of the cluster, if it is known and belongs to none of them.
    pub(crate) fn other_series(&self, found: Option<Version>) -> Option<(Version, RequestedVersion)> {
        found.filter(|found| !self.series.iter().any(|series| series.fits(*found))).zip(self.series.last().copied())
    }

    /// Refuses a release that can lose data or leaves the peer port open, if a cluster is about to be created with it.
    pub(crate) fn check_defect(&self, found: Option<Version>) -> Result<(), Failure> {
        let Some(release) = found.filter(|_| self.new_cluster) else { return Ok(()) };
        let loss = defect(release).filter(|defect| defect.loses_data).map(|defect| defect.effect);
        let opening = (release == etcd_config::peers::UNSUPPORTED).then_some("cannot check the names of peers");
        let Some(effect) = loss.or(opening) else { return Ok(()) };
        Err(refused!(DefectiveRelease;
            "no cluster is created with etcd {release}, which {effect}: set etcd_version to {} or newer, etcd_install_method to archive, and \
             etcd_archive to that release", without_defect(release)))
    }

    pub(crate) fn releases(&self) -> Releases {
        Releases { directory: self.directory.clone(), bin_dir: self.bin_dir.clone() }
    }

    /// Refuses options that contradict each other.
    pub(crate) fn check(&self) -> Result<(), Failure> {
        for (name, path) in [("directory", &self.directory), ("bin_dir", &self.bin_dir)] {
            if !path.is_absolute() {
                let msg = format!("{name} must be an absolute path, got \"{}\"", path.display());
                return Err(Failure::invalid_option(msg));
            }
        }
        if self.packages.is_some() && self.state != State::Present {
            return Err(Failure::invalid_option("packages can only be installed: set state to present"));
        }
        match self.version {
            Some(RequestedVersion::Series(_)) if self.state == State::Absent => {
                let msg = "to remove a release, set version to all three numbers, such as 3.6.14";
                Err(Failure::invalid_option(msg))
            }
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("3.6", "3.6.14", true)]
    #[test_case("3.6", "3.5.14", false)]
    #[test_case("v3.6.1", "3.6.1", true)]
    #[test_case("3.6.1", "3.6.14", false)]
    #[test_case("3.7.0-rc.0", "3.7.0", true)]
    fn a_version_or_a_series_is_asked_for(asked: &str, found: &str, fits: bool) {
        let asked = RequestedVersion::try_from(asked.to_owned()).unwrap();
        assert_eq!(asked.fits(found.parse().unwrap()), fits);
    }

    #[test]
    fn is_shown_as_it_was_written() {
        for text in ["3.6", "3.6.14"] {
            assert_eq!(RequestedVersion::try_from(text.to_owned()).unwrap().to_string(), text);
        }
        assert!(RequestedVersion::try_from("latest".to_owned()).is_err());
    }
}
