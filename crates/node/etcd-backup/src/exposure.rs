//! Refuses to send unencrypted copies off the host unasked. A snapshot has every secret of its cluster.

use etcd_errors::{Advice, Failure, refused};
use etcd_stores::{Destination, StorePlace};
use serde_json::Value;

const CREATE_KEY: &str = "create a key on your own machine with age-keygen -o identity.txt, keep that file safe, and print its public key \
                          with age-keygen -y identity.txt";

/// Checks the items of `etcd_backup_copy_to` that are to replace the `installed` ones.
///
/// # Errors
///
/// The refusal of the first exposed one.
pub fn refuse_exposed_variable(copy_to: &[Value], installed: &[Value]) -> Result<(), Failure> {
    let Some(place) = exposed(copy_to, installed) else { return Ok(()) };
    let by_store = encryption_by_store(&place);
    Err(refused!(UnencryptedCopies;
        "copies to {place} would leave the host unencrypted, with every secret of the cluster: {CREATE_KEY}; then write that item of \
         etcd_backup_copy_to as {{path: {path}, recipients: [PUBLIC_KEY]}}; {by_store}plain: true there sends them unencrypted",
        path = Value::from(place.to_string())))
}

/// Checks the places of `--to`. `installed` has the destinations of the host's scheduled backups.
///
/// # Errors
///
/// The refusal of the first exposed one.
pub fn refuse_exposed_flag(copy_to: &[Value], installed: &[Value]) -> Result<(), Failure> {
    let Some(place) = exposed(copy_to, installed) else { return Ok(()) };
    let by_store = encryption_by_store(&place);
    Err(refused!(UnencryptedCopies;
        "copies to {place} would leave this machine unencrypted, with every secret of the cluster: {CREATE_KEY}; then add --recipient \
         PUBLIC_KEY; {by_store}--plain sends them unencrypted"))
}

/// The start of a clause with that alternative; empty for a store that lacks it.
fn encryption_by_store(place: &StorePlace) -> String {
    let option =
        Advice::SetStoreOption { address: &place.to_string(), name: "server_side_encryption", value: "AES256" };
    if place.can_encrypt() { format!("{option} has the store encrypt them instead, and ") } else { String::new() }
}

fn exposed(copy_to: &[Value], installed: &[Value]) -> Option<StorePlace> {
    let written = |items| etcd_stores::read_destinations("", items).0;
    let installed: Vec<Destination> = written(installed);
    written(copy_to).into_iter().find(|new| new.exposes_copies(&installed)).map(|new| new.place)
}
