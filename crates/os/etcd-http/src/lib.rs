//! The URLs of members, and a client for HTTP/1.

/// Comparison of URLs and addresses.
pub mod address;
/// GET requests.
mod client;
/// Keys and signatures that ring lacks.
pub mod crypto;
/// Verification of the certificates of servers.
pub mod trust;

pub use client::{Client, Response};
