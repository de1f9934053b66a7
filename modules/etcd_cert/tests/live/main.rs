//! The module with OpenSSL and real etcd servers.

#![expect(clippy::unwrap_used, reason = "test helpers")]

mod authorities;
mod links;
mod openssl;
mod real;
#[path = "../flow/scene.rs"]
mod scene;
