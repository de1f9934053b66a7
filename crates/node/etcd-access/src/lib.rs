//! Responsible for who can use a cluster: its users, roles and permissions, and the files of the applications that log in.
//!
//! It must not change members or their configuration, and no result or message may contain a password.

/// Authentication, users, roles and permissions.
pub mod auth;
/// The applications that use a cluster.
pub mod consumers;
