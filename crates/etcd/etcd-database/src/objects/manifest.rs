//! An object as `kubectl apply` takes it: without what the control plane has given to its earlier life.

use crate::objects::object::DecodedObject;
use serde_json::Value;

/// With the UID of an owner that was recreated, the garbage collector would delete the object.
const METADATA: &[&str] = &[
    "uid",
    "resourceVersion",
    "generation",
    "creationTimestamp",
    "deletionTimestamp",
    "deletionGracePeriodSeconds",
    "selfLink",
    "ownerReferences",
];
const ANNOTATIONS: &[&str] = &[
    "kubectl.kubernetes.io/last-applied-configuration",
    "kubernetes.io/service-account.uid",
    "pv.kubernetes.io/bind-completed",
    "pv.kubernetes.io/bound-by-controller",
    "volume.kubernetes.io/selected-node",
];
const JOB_LABELS: &[&str] = &["controller-uid", "batch.kubernetes.io/controller-uid"];

impl DecodedObject {
    /// The object without the fields that an API server would refuse, or that would tie it to objects that are gone.
    #[must_use]
    pub fn into_manifest(mut self) -> Self {
        let json = &mut self.json;
        remove(json, "/metadata", METADATA);
        remove(json, "/metadata/annotations", ANNOTATIONS);

        match [&json["apiVersion"], &json["kind"]].map(|field| field.as_str().unwrap_or_default()) {
            // Another service may have its address by now.
            ["v1", "Service"] if json["spec"]["clusterIP"] != "None" && !has_chosen_address(json) => {
                remove(json, "/spec", &["clusterIP", "clusterIPs"]);
            }
            ["v1", "Pod"] => remove(json, "/spec", &["nodeName", "priority", "ephemeralContainers"]),
            // The token is valid only for the earlier service account. Its controller fills in a new one.
            ["v1", "Secret"] if json["type"] == "kubernetes.io/service-account-token" => remove(json, "", &["data"]),
            ["v1", "PersistentVolume"] => remove(json, "/spec/claimRef", &["uid", "resourceVersion"]),
            ["batch/v1", "Job"] if json["spec"]["manualSelector"] != true => {
                remove(json, "/spec", &["selector"]);
                remove(json, "/metadata/labels", JOB_LABELS);
                remove(json, "/spec/template/metadata/labels", JOB_LABELS);
            }
            _ => {}
        }
        self
    }
}

/// Whether a client has set the address of a service. One that the API server has allocated has no field manager.
fn has_chosen_address(service: &Value) -> bool {
    let mut managers = service["metadata"]["managedFields"].as_array().into_iter().flatten();
    managers.any(|manager| !manager["fieldsV1"]["f:spec"]["f:clusterIP"].is_null())
}

fn remove(json: &mut Value, pointer: &str, names: &[&str]) {
    if let Some(fields) = json.pointer_mut(pointer).and_then(Value::as_object_mut) {
        fields.retain(|name, _| !names.contains(&name.as_str()));
    }
}
