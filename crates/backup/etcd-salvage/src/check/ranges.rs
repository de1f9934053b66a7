//! Sets of key ranges, in etcd's notation.

use std::collections::BTreeMap;
use std::ops::Bound::{Included, Unbounded};

/// The end of a range, which is not in it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum End {
    Key(Vec<u8>),
    Open,
}

impl End {
    /// No end stands for the one key, and a zero byte for all keys from it on.
    fn of(key: &[u8], end: &[u8]) -> Self {
        match end {
            [] => Self::Key([key, &[0]].concat()),
            [0] => Self::Open,
            end => Self::Key(end.to_vec()),
        }
    }

    fn is_after(&self, key: &[u8]) -> bool {
        match self {
            Self::Key(end) => key < end.as_slice(),
            Self::Open => true,
        }
    }
}

/// Ranges by their first key. They do not overlap.
#[derive(Debug, Default)]
pub(crate) struct Ranges(BTreeMap<Vec<u8>, End>);

impl Ranges {
    pub(crate) fn add(&mut self, key: &[u8], end: &[u8]) {
        let mut end = End::of(key, end);
        if !end.is_after(key) {
            return;
        }

        let first = self.around(key).map_or(key, |(first, _)| first).to_vec();
        while let Some(next) = self.0.range(first.clone()..).next().map(|(next, _)| next.clone())
            && end.is_after(&next)
        {
            end = self.0.remove(&next).into_iter().fold(end, End::max);
        }
        self.0.insert(first, end);
    }

    pub(crate) fn contains(&self, key: &[u8]) -> bool {
        self.around(key).is_some()
    }

    /// Whether one of them has all keys of this range.
    pub(crate) fn covers(&self, key: &[u8], end: &[u8]) -> bool {
        self.around(key).is_some_and(|(_, its_end)| End::of(key, end) <= *its_end)
    }

    fn around(&self, key: &[u8]) -> Option<(&[u8], &End)> {
        let (first, end) = self.0.range::<[u8], _>((Unbounded, Included(key))).next_back()?;
        end.is_after(key).then_some((first, end))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn key() -> impl Strategy<Value = Vec<u8>> {
        prop::collection::vec(0..4_u8, 0..3)
    }

    proptest! {
        #[test]
        fn a_key_is_contained_if_one_of_the_ranges_has_it(added in prop::collection::vec((key(), key()), 0..6), asked in key()) {
            let mut ranges = Ranges::default();
            added.iter().for_each(|(key, end)| ranges.add(key, end));
            let has = |(key, end): &(Vec<u8>, Vec<u8>)| match end.as_slice() {
                [] => asked == *key,
                [0] => asked >= *key,
                _ => asked >= *key && asked < *end,
            };
            prop_assert_eq!(ranges.contains(&asked), added.iter().any(has));
        }
    }
}
