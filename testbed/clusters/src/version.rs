//! The versions of etcd, and the paths of their executables.

use std::path::PathBuf;

/// A minor version of etcd.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Version {
    /// 3.4, the version of Debian 12.
    V3_4,
    /// 3.5.
    V3_5,
    /// 3.6.
    V3_6,
    /// 3.7.
    V3_7,
}

impl Version {
    /// All versions, oldest first.
    pub const ALL: [Self; 4] = [Self::V3_4, Self::V3_5, Self::V3_6, Self::V3_7];

    /// The versions that a test states, or all four with `ETCD_VERSIONS=all`.
    ///
    /// A test states one version if it proves our own logic, an old and a new one if it depends on etcd's messages, files or
    /// behaviour, and each version for which it expects something else.
    ///
    /// # Panics
    ///
    /// When none is stated, or `ETCD_VERSIONS` has another value.
    #[must_use]
    pub fn tested(stated: &[Self]) -> Vec<Self> {
        assert!(!stated.is_empty(), "a test without a version proves nothing: state at least one");
        match std::env::var_os("ETCD_VERSIONS").filter(|value| !value.is_empty()) {
            None => stated.to_vec(),
            Some(value) if value == "all" => Self::ALL.to_vec(),
            Some(value) => panic!("ETCD_VERSIONS is {}: set it to `all`, or unset it", value.display()),
        }
    }

    /// `3.6` and so on.
    #[must_use]
    pub const fn series(self) -> &'static str {
        match self {
            Self::V3_4 => "3.4",
            Self::V3_5 => "3.5",
            Self::V3_6 => "3.6",
            Self::V3_7 => "3.7",
        }
    }

    /// The path of `etcd`, `etcdctl` or `etcdutl` (from 3.5 on).
    ///
    /// # Panics
    ///
    /// When it has not been built; the message has the script that builds it.
    #[must_use]
    pub fn executable(self, name: &str) -> PathBuf {
        let path = self.directory().join(name);
        let series = self.series();
        assert!(path.is_file(), "{} is missing: build it with `testbed/etcd/build {series}`", path.display());
        path
    }

    fn directory(self) -> PathBuf {
        let cache = std::env::var_os("QUORUM_ETCD_CACHE").unwrap_or_else(|| "/var/cache/quorum.etcd".into());
        PathBuf::from(cache).join("etcd").join(self.series())
    }
}
