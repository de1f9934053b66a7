//! The objects of a namespace as files that `kubectl apply` takes, in an order in which it can create them.

use crate::namespace::FIRST;
use crate::scope::KeyScope;
use crate::selector::digest;
use etcd_database::StoredKeys;
use etcd_database::kubernetes::ObjectKey;
use etcd_database::kubernetes::encryption::decrypted;
use etcd_database::objects::{DecodedObject, DecodedValue};
use etcd_errors::Failure;
use etcd_facts::encryption::EncryptionKey;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

/// The name of an object may have 253 bytes, and that of a file 255.
const MAX_FILE_STEM: usize = 230;

/// The objects of a selection.
#[derive(Debug, Default)]
pub struct Manifests {
    /// The YAML of each object, by a relative path. kubectl reads files in the order of their paths.
    pub files: BTreeMap<PathBuf, String>,
    /// The objects that have no file, as `RESOURCE/NAME`.
    pub left_out: BTreeMap<Omission, Vec<String>>,
    /// The keys whose values cannot be decoded, each with that value.
    pub undecoded: Vec<(Vec<u8>, Vec<u8>)>,
    /// The fields that the files lack, because they are unknown.
    pub unknown: Vec<String>,
    /// The volumes that its claims name.
    pub volumes: Vec<String>,
    /// The services that get a new cluster IP.
    pub readdressed: Vec<String>,
}

/// Why an object has no file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Omission {
    /// A controller creates it again.
    Recreated,
    /// It is an event or a lease, which describes its own time.
    Transient,
    /// It is a job or a pod that has ended, and would run again.
    Finished,
}

impl Manifests {
    /// Converts the keys that were read for a scope from the source with this name. An object that is selected by its name is never
    /// left out.
    ///
    /// # Errors
    ///
    /// If the source lacks the selection, or is from after the deletion of its namespace had begun.
    pub fn of(
        scope: &KeyScope<'_>,
        source: &str,
        mut keys: StoredKeys,
        encryption: &[EncryptionKey],
    ) -> Result<Self, Failure> {
        for (key, stored) in &mut keys {
            stored.value = decrypted(encryption, key, &stored.value).into_owned();
        }
        scope.check(source, &keys, &StoredKeys::new())?;

        let (mut manifests, mut objects) = (Self::default(), Vec::new());
        for (key, stored) in keys.iter().filter(|(key, _)| scope.selects(key)) {
            let Some(parsed) = scope.selector.parse(key) else { continue };
            match DecodedValue::of(&stored.value) {
                DecodedValue::Object(object) => objects.push((parsed, object)),
                _ => manifests.undecoded.push((key.clone(), stored.value.clone())),
            }
        }

        let selects_pods = |json: &Value| json["spec"]["selector"].as_object().is_some_and(|labels| !labels.is_empty());
        let services =
            objects.iter().filter(|(key, object)| key.directory == "services/specs" && selects_pods(&object.json));
        let selecting = BTreeSet::from_iter(services.map(|(key, _)| key.name));
        for (key, object) in objects {
            match omission(key, &object.json, &selecting).filter(|_| scope.selector.object.is_none()) {
                Some(reason) => {
                    manifests.left_out.entry(reason).or_default().push(format!("{}/{}", key.resource(), key.name));
                }
                None => manifests.add(key, object),
            }
        }
        Ok(manifests)
    }

    fn add(&mut self, key: ObjectKey<'_>, object: DecodedObject) {
        let volume = object.json["spec"]["volumeName"].as_str().filter(|_| key.directory == "persistentvolumeclaims");
        self.volumes.extend(volume.map(str::to_owned));
        self.unknown.extend(object.unknown.iter().map(|field| format!("{}/{}: {field}", key.resource(), key.name)));

        let mut manifest = object.into_manifest().without_managed_fields();
        // A custom resource may keep its data there.
        if let Some(fields) = manifest.json.as_object_mut().filter(|_| key.definition().is_none()) {
            fields.shift_remove("status");
        }
        if key.directory == "services/specs"
            && manifest.json["spec"]["type"] != "ExternalName"
            && manifest.json["spec"]["clusterIP"].is_null()
        {
            self.readdressed.push(key.name.to_owned());
        }
        self.files.insert(path(key), manifest.yaml());
    }
}

/// `selecting` has the names of the services whose endpoints a controller keeps.
fn omission(key: ObjectKey<'_>, json: &Value, selecting: &BTreeSet<&str>) -> Option<Omission> {
    let (metadata, status) = (&json["metadata"], &json["status"]);
    let has_controller = items(&metadata["ownerReferences"]).any(|owner| owner["controller"] == true);
    let is_final = |condition: &Value| {
        condition["status"] == "True" && (condition["type"] == "Complete" || condition["type"] == "Failed")
    };
    let is_customized = ["imagePullSecrets", "automountServiceAccountToken"].iter().any(|field| !json[field].is_null())
        || ["annotations", "labels"].iter().any(|field| !metadata[field].is_null());

    match (key.directory, key.name) {
        ("events" | "leases", _) => Some(Omission::Transient),
        ("configmaps", "kube-root-ca.crt") => Some(Omission::Recreated),
        ("serviceaccounts", "default") if !is_customized => Some(Omission::Recreated),
        ("services/endpoints", name) if selecting.contains(name) => Some(Omission::Recreated),
        // A controller would create these with other content, such as a new password or an empty volume.
        ("secrets" | "configmaps" | "persistentvolumeclaims", _) => None,
        ("jobs", _) if items(&status["conditions"]).any(is_final) => Some(Omission::Finished),
        ("jobs", _) if metadata["annotations"]["cronjob.kubernetes.io/instantiate"] == "manual" => None,
        _ if has_controller => Some(Omission::Recreated),
        ("pods", _) if status["phase"] == "Succeeded" || status["phase"] == "Failed" => Some(Omission::Finished),
        _ => None,
    }
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn path(key: ObjectKey<'_>) -> PathBuf {
    let rank = FIRST.iter().position(|first| *first == key.directory).unwrap_or(FIRST.len());
    let stem = match key.name.len() {
        ..=MAX_FILE_STEM => key.name.to_owned(),
        _ => format!("{:016x}", digest(key.name.as_bytes())),
    };
    [format!("{rank:02}-{}", key.resource().replace('/', "-")), stem + ".yaml"].iter().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use test_case::test_case;

    fn owned() -> Value {
        json!({ "metadata": { "ownerReferences": [{ "controller": true }] } })
    }

    #[test_case("pods", "a", owned(), Some(Omission::Recreated); "a pod of a workload")]
    #[test_case("jobs", "a", json!({ "metadata": { "ownerReferences": [{ "controller": true }], "annotations": { "cronjob.kubernetes.io/instantiate": "manual" } } }), None; "a job that was started by hand")]
    #[test_case("pods", "a", json!({}), None; "a pod of its own")]
    #[test_case("secrets", "a", owned(), None; "the password of an operator")]
    #[test_case("services/endpoints", "web", json!({}), Some(Omission::Recreated); "endpoints of pods")]
    #[test_case("services/endpoints", "a", json!({}), None; "endpoints by hand")]
    #[test_case("serviceaccounts", "default", json!({}), Some(Omission::Recreated); "the default account")]
    #[test_case("serviceaccounts", "default", json!({ "imagePullSecrets": [] }), None; "an account with a login")]
    #[test_case("jobs", "a", json!({ "status": { "conditions": [{ "type": "Complete", "status": "True" }] } }), Some(Omission::Finished); "a migration")]
    fn only_what_returns_or_should_not_is_left_out(
        directory: &str,
        name: &str,
        json: Value,
        expected: Option<Omission>,
    ) {
        assert_eq!(omission(ObjectKey { directory, namespace: Some("shop"), name }, &json, &["web"].into()), expected);
    }
}
