//! The defaults of the parameters that a desired certificate may leave out.

/// The common name of a new CA.
pub const CA_COMMON_NAME: &str = "quorum.etcd CA";
/// How long a new or renewed CA is valid.
pub const CA_VALIDITY_DAYS: i64 = 7300;
/// A member's private key.
pub const KEY_FILE: &str = "/etc/etcd/server.key";
/// A member's certificate.
pub const CERT_FILE: &str = "/etc/etcd/server.crt";
/// The CA certificates that a member trusts.
pub const CA_FILE: &str = "/etc/etcd/ca.crt";
/// The owner of a member's files.
pub const OWNER: &str = "root";
/// The group of a member's files.
pub const GROUP: &str = "etcd";
/// The mode of a private key.
pub const KEY_MODE: &str = "0640";
/// The mode of certificates.
pub const MODE: &str = "0644";
