//! Gives keys a desired state.

/// The changes that a request needs.
mod plan;

pub use plan::{DesiredKeys, KeyPlan};

use super::{KeyDifference, KeyWriter, LiveKeyspace, QuotaRemedy, Unwritten, keys, too_large};
use etcd_database::StoredKeys;
use etcd_errors::{Failure, refused};

/// Returns the changes that this call has made. Another client, such as the same task on another host, may have made the others.
pub async fn write<'a>(
    live: &LiveKeyspace,
    changes: &'a [KeyDifference<'a>],
    any_value: bool,
    check_mode: bool,
    remedy: QuotaRemedy,
) -> Result<Vec<&'a KeyDifference<'a>>, Failure> {
    let all = Vec::from_iter(changes);
    let writer = Box::pin(KeyWriter::check(live, &all, 0, None, remedy)).await?;
    let (mut left, mut others) = (Box::pin(writer.predict()).await?, "no key was written");
    let writes = left.is_empty() && !check_mode;
    if writes {
        (left, others) = (Box::pin(writer.write()).await?, "all other keys were written");
    }
    let [written, conflicting, large] = [None, Some(&Unwritten::Conflicting), Some(&Unwritten::TooLarge)]
        .map(|fate| Vec::from_iter(changes.iter().filter(|change| left.get(change.key) == fate)));
    let now = live.read_each(&Vec::from_iter(conflicting.iter().map(|change| change.key)), 0).await?;
    match too_large(&large, others).or_else(|| conflict(&conflicting, &now, any_value)) {
        Some(failure) => Err(failure.with("changed", writes && !written.is_empty())),
        None => Ok(written),
    }
}

/// The failure for the keys that another client has given another state than the requested one.
fn conflict(changes: &[&KeyDifference<'_>], now: &StoredKeys, any_value: bool) -> Option<Failure> {
    let differing = changes.iter().filter(|change| match (change.then, now.get(change.key)) {
        (Some(then), Some(now)) => !any_value && then.value != now.value,
        (then, now) => then != now,
    });
    keys::named(differing.map(|change| change.key)).map(|keys| {
        refused!(KeyChanged;
            "another client has written {keys} since this task read that, and its write stays; any other key was \
             written: find out which client that is; running the task again replaces its write")
    })
}
