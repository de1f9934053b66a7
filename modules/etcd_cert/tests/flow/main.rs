//! Tests of the module through its public interface, in temporary directories.
#![expect(clippy::unwrap_used, reason = "test helpers")]

/// The CA directory.
mod authorities;
/// The certificates of applications.
mod clients;
/// Interrupted and concurrent runs.
mod interrupted;
/// When certificates are renewed.
mod renewal;
/// A host and a controller.
mod scene;
