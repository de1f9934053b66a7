//! Splits a range of keys while it is read. Pure.
//!
//! For each page, etcd counts all keys up to the end of the range, and writes wait meanwhile. With one range, the time would grow with the
//! square of the keys. Nothing tells where the keys lie before they are read, so a large range is cut around the last key of its first page.

use itertools::Itertools;

/// For etcd, a range with this end has no end.
const OPEN_END: [u8; 1] = [0];
/// Counting so many keys takes etcd about as long as sending a page.
const MAX_KEYS_IN_RANGE: i64 = 32_000;
/// At how many positions of a key a range is cut. Each cut costs a request.
const MAX_CUT_POSITIONS: usize = 64;

/// The keys from one up to another, which is not among them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct KeyRange {
    pub(super) from: Vec<u8>,
    pub(super) end: Vec<u8>,
}

impl KeyRange {
    pub(super) fn of_prefix(prefix: &[u8]) -> Self {
        // No key is empty.
        Self { from: if prefix.is_empty() { vec![0] } else { prefix.to_vec() }, end: range_end(prefix) }
    }

    /// The ranges, in their order, that have the `left` keys after a page with these first and last keys.
    pub(super) fn rest_after(&self, first: &[u8], last: &[u8], left: i64) -> Vec<Self> {
        let rest = Self { from: [last, &[0]].concat(), end: self.end.clone() };
        let cuts = if left > MAX_KEYS_IN_RANGE { rest.cuts(first, last) } else { Vec::new() };
        let bounds = [rest.from].into_iter().chain(cuts).chain([rest.end]);
        bounds.tuple_windows().map(|(from, end)| Self { from, end }).collect()
    }

    /// It is cut where each prefix of `last` ends, down to the position at which the keys of the page differ.
    fn cuts(&self, first: &[u8], last: &[u8]) -> Vec<Vec<u8>> {
        let shared = first.iter().zip(last).take_while(|(one, other)| one == other).count();
        let lengths = 1..=last.len().min(shared + 1);
        let Some(shortest) = lengths.clone().find(|length| self.is_cut_by(&range_end(&last[..*length]))) else {
            return Vec::new();
        };
        let step = (lengths.end() - shortest) / MAX_CUT_POSITIONS + 1;
        let prefix_ends = (shortest..=*lengths.end()).step_by(step).map(|length| range_end(&last[..length]));

        // Most keys may follow the shortest prefix. Without these cuts, they would be counted again for each byte that follows it.
        let (stem, byte) = (&last[..shortest - 1], last[shortest - 1]);
        let doubling = (1..u8::BITS).filter_map(|power| Some([stem, &[byte.checked_add(1 << power)?]].concat()));
        prefix_ends.chain(doubling).filter(|cut| self.is_cut_by(cut)).sorted().dedup().collect()
    }

    fn is_cut_by(&self, key: &[u8]) -> bool {
        key > self.from.as_slice() && (self.end == OPEN_END || key < self.end.as_slice())
    }
}

/// The first key after those with the prefix. If there is none, the zero byte, which etcd takes for the end of all keys.
#[must_use]
pub fn range_end(prefix: &[u8]) -> Vec<u8> {
    match prefix.iter().rposition(|byte| *byte < u8::MAX) {
        Some(last) => [&prefix[..last], &[prefix[last] + 1]].concat(),
        None => OPEN_END.to_vec(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use test_case::test_case;

    /// Pages through sorted keys. Each counts as `weight` keys. Returns those that were read, and how many etcd would have counted.
    fn read<'a>(keys: &'a [Vec<u8>], prefix: &[u8], page: usize, weight: i64) -> (Vec<&'a Vec<u8>>, usize) {
        let (mut ranges, mut found, mut counted) = (vec![KeyRange::of_prefix(prefix)], Vec::new(), 0);
        while let Some(range) = ranges.pop() {
            let end = keys.partition_point(|key| range.end == OPEN_END || *key < range.end);
            let within = &keys[keys.partition_point(|key| *key < range.from)..end];
            counted += within.len();
            found.extend(within.iter().take(page));
            if within.len() > page {
                let left = (within.len() - page) as i64 * weight;
                ranges.extend(range.rest_after(&within[0], &within[page - 1], left).into_iter().rev());
            }
        }
        (found, counted)
    }

    fn scattered(number: u32) -> u32 {
        number.wrapping_mul(2_654_435_761)
    }

    #[test_case(|number| format!("/k/{number}").into(); "flat")]
    #[test_case(|number| format!("/registry/pods/team-{}/web-{:x}", number % 700, scattered(number)).into(); "kubernetes")]
    #[test_case(|number| format!("/{}/sessions/{number:012}", if number % 50 > 0 { 7 } else { number }).into(); "a hot prefix")]
    #[test_case(|number| scattered(number).to_be_bytes().into(); "binary")]
    fn each_key_is_counted_a_few_times(key: fn(u32) -> Vec<u8>) {
        let keys = (0..200_000).map(key).sorted().collect_vec();
        let (found, counted) = read(&keys, b"", 200, 20);
        assert!(found.into_iter().eq(&keys));
        // With one range, it would be 500 times.
        assert!(counted < 16 * keys.len(), "{} times", counted / keys.len());
    }

    proptest! {
        #[test]
        fn each_key_of_the_prefix_is_read_once_and_in_order(
            keys in prop::collection::btree_set(prop::collection::vec(prop::sample::select(&[0_u8, 1, 97, 254, 255][..]), 1..6), 0..200),
            prefix in prop::collection::vec(prop::sample::select(&[0_u8, 97, 255][..]), 0..3),
            page in 1..5_usize,
        ) {
            let keys = Vec::from_iter(keys);
            let expected = Vec::from_iter(keys.iter().filter(|key| key.starts_with(&prefix)));
            prop_assert_eq!(read(&keys, &prefix, page, MAX_KEYS_IN_RANGE).0, expected);
        }
    }
}
