//! What HTTP and TLS need here beyond reqwest and rustls: the spelling of members' URLs, GET requests with our limits, and the
//! certificates that etcd accepts. It must not know etcd's API, and it takes no proxy from the environment.

/// Comparison of URLs and addresses.
pub mod address;
/// GET requests.
mod client;
/// Keys and signatures that ring lacks.
pub mod crypto;
/// Verification of the certificates of servers.
pub mod trust;
/// Calls of webhooks.
pub mod webhook;

pub use client::{HttpClient, Response, root_cause};
