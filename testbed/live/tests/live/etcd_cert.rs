//! The module with OpenSSL and real etcd servers.

mod authorities;
mod links;
mod openssl;
mod real;
#[path = "../../../../modules/etcd_cert/tests/flow/scene.rs"]
mod scene;
