//! The option `copy_to`.

use crate::destination::Destination;
use crate::kinds::kind_of;
use crate::place::StorePlace;
use etcd_errors::Failure;
use itertools::Itertools;
use serde_json::Value;
use std::path::Path;

/// The valid destinations, and the problems of the other items. Those begin with the name of the `option`.
fn read_all(option: &str, items: &[Value]) -> (Vec<Destination>, Vec<String>) {
    let read = |item| Destination::read(item).map_err(|problem| format!("{option} {problem}"));
    let (mut all, problems): (Vec<Destination>, _) = items.iter().map(read).partition_result();

    // If a bucket has no `instance_credentials`, the keys of its kind without a `path` are for that one.
    let taken = all.iter().filter(|one| one.place.needs_login()).map(|one| one.place.kind().start).collect_vec();
    for Destination { place, .. } in &mut all {
        place.needs_own_login = taken.contains(&place.kind().start) && place.has_instance_credentials();
    }
    (all, problems)
}

/// Checks the destinations of an inventory.
///
/// # Errors
///
/// The first problem, to follow the name of the variable.
pub fn check_destinations(items: &[Value]) -> Result<(), String> {
    let all: Vec<Destination> = items.iter().map(Destination::read).try_collect()?;
    let buckets = all.iter().filter(|one| one.place.is_bucket()).map(|one| &one.place.address);
    let Some(bucket) = buckets.duplicates().next() else { return Ok(()) };
    Err(format!(
        "has {bucket} twice: give each store its own bucket name or prefix, by which a restore tells them apart"
    ))
}

/// The destinations, without those that are only read. All that writes or deletes copies takes its destinations from here.
#[must_use]
pub fn read_destinations(option: &str, items: &[Value]) -> (Vec<Destination>, Vec<String>) {
    let (mut destinations, problems) = read_all(option, items);
    destinations.retain(|destination| !destination.is_read_only);
    (destinations, problems)
}

/// The name of the cluster whose copies a run reads in this place.
#[must_use]
pub fn cluster_in(place: &str, copy_to: &[Value], own: &str) -> String {
    let found = read_all("", copy_to).0.into_iter().find(|destination| destination.place.to_string() == place);
    found.and_then(|destination| destination.cluster).unwrap_or_else(|| own.to_owned())
}

/// The destinations of `etcd_backup_copy_to`.
///
/// # Errors
///
/// Kind `invalid_option`, with the first problem.
pub fn destinations(copy_to: &[Value]) -> Result<Vec<Destination>, Failure> {
    let (destinations, problems) = read_all("etcd_backup_copy_to", copy_to);
    problems.first().map_or(Ok(destinations), |problem| Err(Failure::invalid_option(problem)))
}

/// The place with this address. A prefix in a bucket gets the settings of the nearest destination in that bucket.
///
/// # Errors
///
/// Kind `invalid_option` if it is no address, or the bucket is unknown.
pub fn place_of(address: &str, copy_to: &[Value]) -> Result<StorePlace, Failure> {
    if address.starts_with('/') {
        return Ok(StorePlace::local(address));
    }
    if kind_of(address).options.is_empty() {
        let read = Destination::read(&address.into());
        return Ok(read.map_err(|problem| Failure::invalid_option(format!("the address {problem}")))?.place);
    }

    let places = destinations(copy_to)?.into_iter().map(|destination| destination.place);
    let in_bucket =
        places.filter(|place| Path::new(&place.address).iter().take(2).eq(Path::new(address).iter().take(2)));
    let nearest = in_bucket.max_by_key(|place| (Path::new(address).starts_with(&place.address), place.address.len()));
    let nearest = nearest.ok_or_else(|| {
        Failure::invalid_option(format!(
            "etcd_backup_copy_to has no destination in the bucket of {address}: add one, with the settings of its store, such as an endpoint"
        ))
    })?;
    Ok(StorePlace { address: address.trim_end_matches('/').to_owned(), ..nearest })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::credentials::Credentials;

    #[test_case::test_case(None, false, true; "the only keys for the only bucket")]
    #[test_case::test_case(Some("s3://a"), true, true; "keys with its path")]
    #[test_case::test_case(None, true, false; "the keys of another destination")]
    #[test_case::test_case(Some("s3://b"), false, false; "keys with another path")]
    fn given_keys_win_over_those_of_the_instance(path: Option<&str>, has_other: bool, wins: bool) {
        let keys = serde_json::json!([{ "path": path, "access_key_id": "given", "secret_access_key": "s" }]);
        let keys = Credentials::parse(keys.to_string().as_bytes()).unwrap();
        let mut copy_to = vec![serde_json::json!({ "path": "s3://a/etcd", "instance_credentials": true })];
        copy_to.extend(has_other.then(|| "s3://b".into()));
        let place = destinations(&copy_to).unwrap().remove(0).place;
        assert_eq!(Credentials::of(&keys, &place).is_some(), wins);
    }
}
