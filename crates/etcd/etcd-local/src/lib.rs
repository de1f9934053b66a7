//! etcd on this machine, whoever has installed it: data directories, the space they need, and scratch servers.

/// Scratch etcd servers.
pub mod beside;
/// The identity and the log of a data directory.
pub mod datadir;
/// Directories for large files.
pub mod disk;
/// The version of an executable.
pub mod executable;
/// What etcd's log says about a start.
pub mod log;
/// The directories of scratch servers.
pub mod scratch;
/// A member's settings, with etcd's defaults.
pub mod settings;
/// Free space.
pub mod space;
/// Removing and renaming a member's data.
pub mod storage;
