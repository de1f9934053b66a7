//! The option `copy_to`.

use ansible_protocol::Failure;
use etcd_variables::{Bucket, Destination, Place};
use itertools::Itertools;
use serde_json::Value;
use std::path::Path;

/// The valid destinations, and the problems of the other items. Those begin with the name of the `option`.
fn read_all(option: &str, items: &[Value]) -> (Vec<Destination>, Vec<String>) {
    let read = |item| Destination::read(item).map_err(|problem| format!("{option} {problem}"));
    let (destinations, problems) = items.iter().map(read).partition_result();
    (Destination::together(destinations), problems)
}

/// The same without those that are only read. All that writes or deletes copies takes its destinations from here.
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
pub fn place_of(address: &str, copy_to: &[Value]) -> Result<Place, Failure> {
    if address.starts_with('/') {
        return Ok(Place::local(address));
    }
    let Some(path) = address.strip_prefix("s3://") else {
        let read = Destination::read(&address.into());
        return Ok(read.map_err(|problem| Failure::invalid_option(format!("the address {problem}")))?.place);
    };

    let path = path.trim_end_matches('/');
    let (name, prefix) = path.split_once('/').unwrap_or((path, ""));
    let destinations = destinations(copy_to)?;
    let buckets =
        destinations.iter().filter_map(|destination| destination.place.bucket()).filter(|bucket| bucket.name == name);
    let nearest = buckets.max_by_key(|bucket| (Path::new(prefix).starts_with(&bucket.prefix), bucket.prefix.len()));
    let nearest = nearest.ok_or_else(|| {
        Failure::invalid_option(format!(
            "etcd_backup_copy_to has no destination in the bucket of {address}: add one, with the endpoint of its store"
        ))
    })?;
    Ok(Place::Bucket(Box::new(Bucket { prefix: prefix.to_owned(), ..nearest.clone() })))
}
