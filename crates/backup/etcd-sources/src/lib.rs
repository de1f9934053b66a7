//! Keys and their changes, wherever they are kept, and what is done with them.
//!
//! [`open`] gives a [`Source`] for a file, a data directory, an object in a store, or a moment of a recording; [`ClusterSource`] is one too.
//! Whatever reads keys, such as [`put_back`], takes any of them. Reading changes no source. Which backup to open is decided by
//! `etcd-catalog`, and callers pass in what they know of the member on this host.

/// Carries files of a recording from a host to the controller.
mod archive;
/// What fills a database.
pub mod breakdown;
/// What has happened to keys.
pub mod changes;
/// A running cluster.
mod cluster;
/// The keys of a running Kubernetes.
pub mod control_plane;
/// The keys in which Kubernetes keeps its own state.
mod control_state;
/// The data directory of a stopped member, with its log.
mod data_directory;
/// The names of custom resources.
pub mod definitions;
/// Keys as JSON, in a file.
mod dump;
/// Tells a change from another one with the same revisions.
pub mod fingerprint;
/// What the stores have.
mod index;
/// Many keys in their order.
mod key_table;
/// The keys of a source without their values.
pub mod listing;
/// The objects of a namespace as files for kubectl.
pub mod manifests;
/// A namespace of Kubernetes.
mod namespace;
/// Chooses the kind of a source.
mod open;
/// Finds a pattern in keys and values.
pub mod pattern;
/// A snapshot file, or a data directory.
mod plain;
/// Puts keys back into a running cluster.
pub mod put_back;
/// A part of a recording.
mod recorded;
/// The keys that are read for a selection.
mod scope;
/// The keys of a selection.
pub mod selector;
/// What reading takes.
mod settings;
/// A database on this machine.
mod snapshot;
/// The interface.
mod source;
/// Reads a source on this machine, or for another one.
mod storage;
/// A snapshot in a store.
mod stored;
/// The writes of a running cluster, as they happen.
pub mod traffic;

pub use cluster::ClusterSource;
pub use data_directory::with_archived_log;
pub use dump::{DumpSource, JsonLine};
pub use index::Search;
pub use key_table::KeyTable;
pub use open::{open, open_carried};
pub use plain::PlainSource;
pub use scope::KeyScope;
pub use settings::SourceSettings;
pub use snapshot::SnapshotSource;
pub use source::{KeyVisitor, Rebuild, SavedSource, Scan, Source, ValueVisitor};
pub use storage::SourceRequest;
