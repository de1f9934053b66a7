//! Reads the keys of a selection, with those that the checks of a namespace need.

use crate::namespace::{Namespace, directories};
use crate::selector::Selector;
use etcd_cluster::keyspace::LiveKeyspace;
use etcd_database::{Stored, StoredKeys};
use etcd_errors::{Failure, Setting, refused};
use etcd_facts::KeySelection;
use etcd_facts::key_names::readings;

/// A selection of keys, as a source reads it.
pub struct KeyScope<'a> {
    pub(crate) selector: Selector<'a>,
    pub(crate) namespace: Option<Namespace<'a>>,
}

impl<'a> KeyScope<'a> {
    /// Checks the selection.
    ///
    /// # Errors
    ///
    /// If it has an invalid name.
    pub fn new(selection: &'a KeySelection) -> Result<Self, Failure> {
        let selector = Selector::new(selection)?;
        let namespace = selection.namespace.as_deref().map(|name| Namespace::new(&selection.prefix, name));
        Ok(Self { selector, namespace })
    }

    pub(crate) fn has(&self, key: &[u8]) -> bool {
        self.namespace.as_ref().map_or_else(|| self.selector.has(key), |namespace| namespace.has(key))
    }

    /// Whether the user means this key.
    #[must_use]
    pub fn selects(&self, key: &[u8]) -> bool {
        self.selector.has(key)
    }

    /// Whether it has all keys, or all that a usual application or Kubernetes writes.
    pub(crate) fn is_whole(&self) -> bool {
        let selection = self.selector.selection;
        let is_prefix = self.namespace.is_none() && selection.object.is_none() && selection.keys.is_empty();
        is_prefix && ["", "/", "/registry", "/registry/"].contains(&selection.prefix.as_str())
    }

    /// A key that a user who may read the scope may read too.
    pub(crate) fn first_key(&self) -> &[u8] {
        let Selector { keys, prefixes, .. } = &self.selector;
        keys.iter().chain(prefixes).find(|key| !key.is_empty()).map_or(b"/", Vec::as_slice)
    }

    /// Like [`Self::read`]. Those of a prefix are not kept.
    pub(crate) async fn visit(
        &self,
        live: &LiveKeyspace,
        revision: i64,
        visit: &mut impl FnMut(Vec<u8>, Stored) -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        let Selector { prefixes, keys, object, .. } = &self.selector;
        if self.namespace.is_none() && object.is_none() && keys.is_empty() {
            for prefix in prefixes {
                live.visit(prefix, revision, visit).await?;
            }
            return Ok(());
        }
        self.read(live, revision).await?.into_iter().try_for_each(|(key, stored)| visit(key, stored))
    }

    /// Its keys in the cluster at one revision; 0 stands for the current one.
    pub(crate) async fn read(&self, live: &LiveKeyspace, revision: i64) -> Result<StoredKeys, Failure> {
        let Selector { roots, prefixes, object, .. } = &self.selector;
        let (mut keys, mut names) = (StoredKeys::new(), Vec::new());
        match (&self.namespace, object) {
            (Some(namespace), _) => return Box::pin(namespace.read(live, revision)).await,
            (None, Some((_, name))) => {
                let directories = Box::pin(directories(roots, live, revision)).await?;
                names.extend(directories.iter().map(|(root, directory)| root.join(directory, name).into_bytes()));
            }
            (None, None) if self.selector.keys.is_empty() => {
                for prefix in prefixes {
                    keys.append(&mut live.read(prefix, revision).await?);
                }
            }
            (None, None) => names.clone_from(&self.selector.keys),
        }

        for name in names.iter().filter(|name| self.has(name)) {
            keys.extend(live.read_one(name, revision).await?.0);
        }
        Ok(keys)
    }

    /// Refuses a source from after the accident. With `delete`, it would take the rest too.
    pub(crate) fn check(&self, source: &str, then: &StoredKeys, now: &StoredKeys) -> Result<(), Failure> {
        let selection = self.selector.selection;
        if let Some(namespace) = &self.namespace {
            namespace.check(source, then, now)?;
        }

        let has = |key: &[u8]| then.contains_key(key) && self.selector.has(key);
        let problem =
            match (selection.keys.iter().find(|name| !readings(name).iter().any(|key| has(key))), &selection.object) {
                (Some(key), _) => format!("no key {key}: correct its name"),
                _ if then.keys().any(|key| has(key)) => return Ok(()),
                (None, Some(_)) => {
                    format!(
                        "no key {selection}: correct its name or {}, add the group of a custom resource",
                        Setting::Namespace
                    )
                }
                (None, None) => format!("no key that begins with {}: correct the prefix", selection.prefix),
            };
        Err(
            refused!(KeysNotFound; "{source} has {problem}, or use an earlier snapshot or revision; nothing was changed"),
        )
    }
}
