//! Tells the keys of a selection from the others.

use etcd_database::kubernetes::{ObjectKey, Roots, check_namespace};
use etcd_errors::Failure;
use etcd_facts::KeySelection;
use etcd_facts::key_names::readings;
use sha2::{Digest, Sha256};

/// A selection whose names are valid.
#[derive(Debug)]
pub struct Selector<'a> {
    pub(crate) selection: &'a KeySelection,
    pub(crate) roots: Roots,
    /// The readings of its prefix.
    pub(crate) prefixes: Vec<Vec<u8>>,
    /// The readings of all its keys.
    pub(crate) keys: Vec<Vec<u8>>,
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
        let keys = selection.keys.iter().flat_map(|name| readings(name)).collect();
        Ok(Self {
            selection,
            roots: Roots::new(&selection.prefix),
            prefixes: readings(&selection.prefix),
            keys,
            object,
        })
    }

    /// Whether it has the key, at any revision.
    #[must_use]
    pub fn has(&self, key: &[u8]) -> bool {
        let namespace = &self.selection.namespace;
        let is_within = match (&self.object, namespace) {
            (None, None) => self.prefixes.iter().any(|prefix| key.starts_with(prefix)),
            (None, Some(namespace)) => self.parse(key).is_some_and(|key| key.belongs_to(namespace)),
            (Some((resource, name)), _) => self
                .parse(key)
                .is_some_and(|key| key.name == *name && key.namespace == namespace.as_deref() && key.is_of(resource)),
        };
        is_within && (self.keys.is_empty() || self.keys.iter().any(|named| named == key))
    }

    /// The key as that of an object.
    #[must_use]
    pub fn parse<'k>(&self, key: &'k [u8]) -> Option<ObjectKey<'k>> {
        self.roots.parse(key)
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

    const KEYS: [&str; 14] = [
        "/users/1",
        "/users/10",
        "/registry/configmaps/shop/web",
        "/registry/configmaps/shop/web-flags",
        "/registry/configmaps/shop2/web",
        "/registry/services/specs/shop/web",
        "/registry/deployments/shop/web",
        "/registry/example.com/policies/shop/web",
        "/registry/minions/web",
        "/kubernetes.io/secrets/blog/web",
        "/openshift.io/routes/blog/web",
        "/openshift.io/oauth/clients/web",
        "/tab\t",
        "/tab\\t",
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
    #[test_case(json!({ "namespace": "blog" }), &[9, 10]; "a namespace of OpenShift")]
    #[test_case(json!({ "namespace": "blog", "prefix": "/kubernetes.io" }), &[9, 10]; "with the root of OpenShift")]
    #[test_case(json!({ "namespace": "blog", "prefix": "/registry" }), &[]; "with another root")]
    #[test_case(json!({ "namespace": "blog", "object": "route.route.openshift.io/web" }), &[10]; "a route")]
    #[test_case(json!({ "namespace": "clients" }), &[]; "a resource of OpenShift is no namespace")]
    #[test_case(json!({ "key": r"/tab\t" }), &[12, 13]; "as a listing shows it")]
    #[test_case(json!({ "prefix": r"escaped:/tab\t" }), &[12]; "escaped")]
    fn a_selection_has_exactly_its_keys(selection: Value, wanted: &[usize]) {
        let selection = serde_json::from_value(selection).unwrap();
        let selector = Selector::new(&selection).unwrap();
        assert_eq!(Vec::from_iter((0..KEYS.len()).filter(|index| selector.has(KEYS[*index].as_bytes()))), wanted);
    }
}
