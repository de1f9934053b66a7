//! etcd's configuration: the file, the keys of each release, and the differences between releases. Also what etcd demands
//! for the way from one release to another.
//!
//! It reads nothing of a host.

/// The keys of the configuration file, by release.
pub mod catalogue;
/// Reading, writing and comparing configuration files.
pub mod file;
/// The settings of a running etcd.
pub mod flags;
/// etcd's own check for corruption.
pub mod hash_check;
/// The name that members require of their peers.
pub mod peers;
/// Upgrades and downgrades: their steps and conditions, and releases with known problems.
pub mod upgrade;
/// etcd versions.
pub mod version;
/// A YAML reader that is compatible with etcd's.
mod yaml;
