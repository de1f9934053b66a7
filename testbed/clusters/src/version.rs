//! The versions of etcd, and the paths of their executables.

use crate::needs;
use std::path::PathBuf;

/// A build of etcd. Older ones come first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Version {
    /// 3.4, the version of Debian 12.
    V3_4,
    /// 3.5.16, the package of Debian 13. Tests of our own logic use it.
    Debian,
    /// A recent 3.5.
    V3_5,
    /// 3.6.
    V3_6,
    /// 3.7.
    V3_7,
}

impl Version {
    /// One of each minor version, oldest first.
    pub const ALL: [Self; 4] = [Self::V3_4, Self::V3_5, Self::V3_6, Self::V3_7];

    /// The versions that a test states. `ETCD_VERSIONS=all` adds those of [`Self::ALL`].
    ///
    /// A test states `Debian` if it proves our own logic, an old and a new one if it depends on etcd's messages, files or
    /// behaviour, and each version for which it expects something else.
    ///
    /// # Panics
    ///
    /// When none is stated, or `ETCD_VERSIONS` has another value.
    #[must_use]
    pub fn tested(stated: &[Self]) -> Vec<Self> {
        assert!(!stated.is_empty(), "a test without a version proves nothing: state at least one");
        let mut versions = stated.to_vec();
        if all_are_requested() {
            versions.extend(Self::ALL.into_iter().filter(|version| !stated.contains(version)));
        }
        versions
    }

    /// `3.6` and so on.
    #[must_use]
    pub const fn series(self) -> &'static str {
        match self {
            Self::V3_4 => "3.4",
            Self::Debian | Self::V3_5 => "3.5",
            Self::V3_6 => "3.6",
            Self::V3_7 => "3.7",
        }
    }

    /// The path of `etcd`, `etcdctl` or `etcdutl` (from 3.5 on).
    ///
    /// # Panics
    ///
    /// When it has not been built, or the test's set may not use it; the message has the remedy.
    #[must_use]
    pub fn executable(self, name: &str) -> PathBuf {
        let build = self.build();
        if self != Self::Debian && !all_are_requested() {
            needs::require_others(&format!("etcd {build}"), "use Version::Debian, or end its name with _by_version");
        }

        let path = self.directory().join(name);
        assert!(path.is_file(), "{} is missing: build it with `testbed/etcd/build {build}`", path.display());
        path
    }

    fn directory(self) -> PathBuf {
        let cache = std::env::var_os("QUORUM_ETCD_CACHE").unwrap_or_else(|| "/var/cache/quorum.etcd".into());
        PathBuf::from(cache).join("etcd").join(self.build())
    }

    /// Its name for `testbed/etcd/build`, and in the cache.
    fn build(self) -> &'static str {
        if self == Self::Debian { "debian" } else { self.series() }
    }
}

fn all_are_requested() -> bool {
    match std::env::var_os("ETCD_VERSIONS").filter(|value| !value.is_empty()) {
        None => false,
        Some(value) if value == "all" => true,
        Some(value) => panic!("ETCD_VERSIONS is {}: set it to `all`, or unset it", value.display()),
    }
}
