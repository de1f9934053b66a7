//! Lists of names in messages.

use std::collections::BTreeMap;

/// The names as a sorted list; only the first ones if there are many.
#[must_use]
pub fn listed(names: &[&str]) -> String {
    let mut names = names.to_vec();
    names.sort_unstable();
    match names.len() {
        0..=8 => names.join(", "),
        count => format!("{} and {} others", names[..6].join(", "), count - 6),
    }
}

/// The values of each key, such as the hosts that share a message. The keys are sorted, so that messages have a fixed order.
pub fn grouped<K: Ord, V>(pairs: impl IntoIterator<Item = (K, V)>) -> BTreeMap<K, Vec<V>> {
    let mut groups: BTreeMap<K, Vec<V>> = BTreeMap::new();
    for (key, value) in pairs {
        groups.entry(key).or_default().push(value);
    }
    groups
}
