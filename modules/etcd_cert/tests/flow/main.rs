//! Tests of the module through its public interface, in temporary directories.
#![expect(clippy::unwrap_used, reason = "test helpers")]

/// The CA directory.
mod authorities;
/// The certificates of applications.
mod clients;
/// Interrupted and concurrent runs.
mod interrupted;
/// Certificates that are copied, or signed by a command.
mod own;
/// When certificates are renewed.
mod renewal;
/// The rotation of a CA.
mod rotation;
/// A host and a controller.
mod scene;
