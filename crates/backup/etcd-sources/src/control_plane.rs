//! Recognizes the keys of Kubernetes, so that no undo offers to rewind its control plane.
//!
//! Controllers and kubelets act on what they have cached. All objects go back together only in a restore, which stops them.

use crate::control_state::{COMPACTION, USUAL_ROOTS, is_control_state};
use crate::listing::{KeyChange, KeyListing};
use etcd_database::kubernetes::Root;
use etcd_facts::KeySelection;

/// The namespaces of the control plane itself.
const SYSTEM: [&str; 2] = ["kube-system", "kube-node-lease"];

/// Whether undoing these changes of a selection would rewind more of Kubernetes than one object, or the namespace of an application.
/// `listing` has the keys of that selection.
pub fn is_rewound_by<'a>(
    mut changes: impl Iterator<Item = KeyChange<'a>>,
    selection: &KeySelection,
    listing: &KeyListing,
) -> bool {
    match (&selection.object, &selection.namespace) {
        (Some(_), _) => changes.any(|one| is_control_state(one.key)),
        (None, Some(namespace)) => SYSTEM.contains(&namespace.as_str()),
        (None, None) => {
            let found = Root::find(listing.keys.iter().map(|(key, _)| key));
            changes.any(|one| {
                let has_root = USUAL_ROOTS.iter().chain(&found).any(|root| root.parse(one.key).is_some());
                has_root
                    || one.key == COMPACTION
                    || one.before.into_iter().chain(one.after).any(|entry| entry.is_object)
            })
        }
    }
}
