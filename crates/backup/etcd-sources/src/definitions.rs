//! Finds the custom resource that a word stands for, by the names in the definitions that a source has.

use crate::scope::KeyScope;
use crate::source::Source;
use etcd_database::kubernetes::encryption::decrypted;
use etcd_database::kubernetes::{Roots, is_short_name};
use etcd_database::objects::is_built_in_resource;
use etcd_errors::{ErrorKind, Failure};
use etcd_facts::KeySelection;
use etcd_facts::encryption::EncryptionKey;
use serde_json::Value;
use std::path::Path;

const DEFINITIONS: &str = "apiextensions.k8s.io/customresourcedefinitions";

/// The resource and the name of a selected object, if only a definition can say which resource that is.
#[must_use]
pub fn undefined_object(selection: &KeySelection) -> Option<(String, &str)> {
    let (resource, name) = selection.object.as_deref()?.split_once('/')?;
    let word = resource.to_lowercase();
    (!word.contains('.') && !is_short_name(&word) && !is_built_in_resource(&word)).then_some((word, name))
}

/// The selection with the full name of its custom resource. It stays as it is if no definition has the word.
///
/// # Errors
///
/// If several have it.
pub fn resolve(
    selection: KeySelection,
    source: &mut dyn Source,
    encryption: &[EncryptionKey],
    scratch: &Path,
) -> Result<KeySelection, Failure> {
    let Some((word, name)) = undefined_object(&selection) else { return Ok(selection) };
    let mut objects = Vec::new();
    for root in Roots::new(&selection.prefix).iter().filter(|root| **root == root.main()) {
        let definitions = KeySelection { prefix: root.join(DEFINITIONS, ""), ..KeySelection::default() };
        let visited = source.visit_keys(&KeyScope::new(&definitions)?, scratch, &mut |key, stored| {
            let definition = serde_json::from_slice(&decrypted(encryption, key, &stored.value)).unwrap_or_default();
            objects.extend(resource_named(&definition, &word).map(|resource| format!("{resource}/{name}")));
            Ok(())
        });
        match visited {
            // A user may be allowed to read only some keys.
            Err(failure) if failure.kind != ErrorKind::Auth => return Err(failure),
            _ if objects.is_empty() => {}
            _ => break,
        }
    }

    if objects.len() > 1 {
        return Err(Failure::invalid_option(format!("{word} has several meanings: write {}", objects.join(" or "))));
    }
    Ok(KeySelection { object: objects.pop().or(selection.object), ..selection })
}

/// The name of a definition, if its resource is called so.
fn resource_named<'a>(definition: &'a Value, word: &str) -> Option<&'a str> {
    let names = &definition["spec"]["names"];
    let short_names = names["shortNames"].as_array().into_iter().flatten();
    let mut all = ["plural", "singular", "kind"].iter().map(|field| &names[field]).chain(short_names);
    let is_named = all.any(|name| name.as_str().is_some_and(|name| name.eq_ignore_ascii_case(word)));
    definition["metadata"]["name"].as_str().filter(|_| is_named)
}
