//! Tells the keys of a selection from the others.

use ansible_protocol::Failure;
use etcd_database::kubernetes::{Key, Root, check_namespace};
use etcd_facts::KeySelection;
use sha2::{Digest, Sha256};

/// A selection whose names are valid.
#[derive(Debug)]
pub struct Selector<'a> {
    pub(crate) selection: &'a KeySelection,
    pub(crate) root: Root,
    /// The resource and the name of its object.
    pub(crate) object: Option<(String, &'a str)>,
}

impl<'a> Selector<'a> {
    /// Checks it.
    ///
    /// # Errors
    ///
    /// If no namespace or object can have its name.
    pub fn new(selection: &'a KeySelection) -> Result<Self, Failure> {
        selection.namespace.as_deref().map(check_namespace).transpose()?;
        let object = selection.object.as_deref().map(resource_and_name).transpose()?;
        Ok(Self { selection, root: Root::new(&selection.prefix), object })
    }

    /// Whether it has the key, at any revision.
    #[must_use]
    pub fn has(&self, key: &[u8]) -> bool {
        let KeySelection { keys, prefix, namespace, .. } = self.selection;
        let is_within = match (&self.object, namespace) {
            (None, None) => key.starts_with(prefix.as_bytes()),
            (None, Some(namespace)) => self.parse(key).is_some_and(|key| key.belongs_to(namespace)),
            (Some((resource, name)), _) => self
                .parse(key)
                .is_some_and(|key| key.name == *name && key.namespace == namespace.as_deref() && key.is_of(resource)),
        };
        is_within && (keys.is_empty() || keys.iter().any(|named| named.as_bytes() == key))
    }

    /// The key as that of an object.
    #[must_use]
    pub fn parse<'k>(&self, key: &'k [u8]) -> Option<Key<'k>> {
        self.root.parse(key)
    }
}

/// A number that stands for a key, on every machine the same.
#[must_use]
pub fn digest(key: &[u8]) -> u64 {
    Sha256::digest(key).iter().take(8).fold(0, |number, byte| number << 8 | u64::from(*byte))
}

fn resource_and_name(object: &str) -> Result<(String, &str), Failure> {
    match object.split_once('/') {
        Some((resource, name)) if !resource.is_empty() && !name.is_empty() && !name.contains('/') => {
            Ok((resource.to_lowercase(), name))
        }
        _ => Err(Failure::invalid_option(format!(
            "{object:?} is not an object: write it as for kubectl, such as configmap/web, and name its namespace apart"
        ))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};
    use test_case::test_case;

    const KEYS: [&str; 9] = [
        "/users/1",
        "/users/10",
        "/registry/configmaps/shop/web",
        "/registry/configmaps/shop/web-flags",
        "/registry/configmaps/shop2/web",
        "/registry/services/specs/shop/web",
        "/registry/deployments/shop/web",
        "/registry/example.com/policies/shop/web",
        "/registry/minions/web",
    ];

    #[test_case(json!({ "key": "/users/1" }), &[0]; "a key")]
    #[test_case(json!({ "key": "/users/1,/users/10" }), &[]; "a key with a comma")]
    #[test_case(json!({ "key": ["/users/1", "/users/10"] }), &[0, 1]; "keys")]
    #[test_case(json!({ "prefix": "/users/1" }), &[0, 1]; "a prefix")]
    #[test_case(json!({ "namespace": "shop", "object": "ConfigMap/web" }), &[2]; "a kind")]
    #[test_case(json!({ "namespace": "shop", "object": "svc/web" }), &[5]; "a short name")]
    #[test_case(json!({ "namespace": "shop", "object": "deployment.apps/web" }), &[6]; "as kubectl prints it")]
    #[test_case(json!({ "namespace": "shop", "object": "policy.example.com/web" }), &[7]; "a custom resource")]
    #[test_case(json!({ "namespace": "shop", "object": "services.example.com/web" }), &[]; "another group")]
    #[test_case(json!({ "object": "nodes/web" }), &[8]; "without a namespace")]
    fn a_selection_has_exactly_its_keys(selection: Value, wanted: &[usize]) {
        let selection = serde_json::from_value(selection).unwrap();
        let selector = Selector::new(&selection).unwrap();
        assert_eq!(Vec::from_iter((0..KEYS.len()).filter(|index| selector.has(KEYS[*index].as_bytes()))), wanted);
    }
}
