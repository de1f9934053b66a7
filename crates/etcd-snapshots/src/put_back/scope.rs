//! Which keys go back: those with a prefix, or those of a namespace of Kubernetes.

use super::namespace::Namespace;
use crate::database::Keys;
use ansible_protocol::Failure;
use etcd_advice::refused;
use etcd_keyspace::Live;
use std::fmt::{self, Display, Formatter};

pub(super) enum Scope<'a> {
    Prefix(&'a str),
    Namespace(Namespace<'a>),
}

impl<'a> Scope<'a> {
    pub(super) fn new(prefix: &'a str, namespace: Option<&'a str>) -> Result<Self, Failure> {
        match namespace {
            Some(name) => Namespace::new(prefix, name).map(Self::Namespace),
            None if prefix.is_empty() => {
                Err(Failure::invalid_option("prefix is empty: name the start of the keys to put back, such as /app/"))
            }
            None => Ok(Self::Prefix(prefix)),
        }
    }

    pub(super) fn has(&self, key: &[u8]) -> bool {
        match self {
            Self::Prefix(prefix) => key.starts_with(prefix.as_bytes()),
            Self::Namespace(namespace) => namespace.has(key),
        }
    }

    /// Its keys in the cluster at one revision; 0 stands for the current one.
    pub(super) async fn read(&self, live: &Live, revision: i64) -> Result<Keys, Failure> {
        match self {
            Self::Prefix(prefix) => live.read(prefix, revision).await,
            Self::Namespace(namespace) => Box::pin(namespace.read(live, revision)).await,
        }
    }

    /// Refuses a source from after the accident. With `delete`, it would take the rest too.
    pub(super) fn check(&self, source: &str, then: &Keys, now: &Keys) -> Result<(), Failure> {
        match self {
            Self::Prefix(prefix) if then.is_empty() => Err(refused!(KeysNotFound;
                "{source} has no key that begins with {prefix}: correct the prefix, or use an earlier snapshot or \
                 revision; nothing was changed")),
            Self::Prefix(_) => Ok(()),
            Self::Namespace(namespace) => namespace.check(source, then, now),
        }
    }
}

/// The words after "keys".
impl Display for Scope<'_> {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Prefix(prefix) => write!(formatter, "that begin with {prefix}"),
            Self::Namespace(namespace) => write!(formatter, "of namespace {}", namespace.name),
        }
    }
}
