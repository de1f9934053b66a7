//! Finds the sectors that a disk has zeroed within values. Pages have no checksums, so only the zeros show that.

use etcd_database::remains::Element;
use std::collections::BTreeMap;

/// What a disk writes, or loses, as a whole.
const SECTOR: usize = 512;
/// How many zeros the name of the next element can start with. Revisions and IDs of leases have eight bytes.
const LEADING: usize = 7;
/// The zeros with which any message of protobuf ends if its last field is empty.
const ORDINARY: usize = 1;

/// A value in a file.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Stored<'a> {
    pub(crate) bytes: &'a [u8],
    pub(crate) offset: u64,
    /// Whether it may be the last one in its leaf. The rest of that page is zeros.
    pub(crate) ends_leaf: bool,
}

impl<'a> Stored<'a> {
    /// The elements of a leaf, each with its value.
    pub(crate) fn all_of(leaf: &'a [Element<'a>]) -> impl Iterator<Item = (&'a Element<'a>, Self)> {
        (1..).zip(leaf).map(|(number, element)| {
            (element, Self { bytes: element.value, offset: element.offset, ends_leaf: number == leaf.len() })
        })
    }

    /// Whether a whole sector within it is zero.
    pub(crate) fn has_zeroed_sector(&self) -> bool {
        let start = (self.offset.next_multiple_of(SECTOR as u64) - self.offset) as usize;
        self.bytes.get(start..).is_some_and(|rest| rest.chunks_exact(SECTOR).any(|sector| sector == [0; SECTOR]))
    }

    fn trailing_zeros(&self) -> usize {
        self.bytes.iter().rev().take_while(|byte| **byte == 0).count()
    }

    /// How many of its bytes are in its last sector, if all of that sector may be zero.
    fn in_zeroed_last_sector(&self) -> Option<usize> {
        let count = ((self.offset + self.bytes.len() as u64).checked_sub(1)? % SECTOR as u64) as usize + 1;
        (self.trailing_zeros() >= count && (self.ends_leaf || count + LEADING >= SECTOR)).then_some(count)
    }
}

/// The values of a bucket that end in a zeroed sector.
///
/// Clients write values that end in zeros too. But few of those reach just into another sector, so the others show how many
/// zeros are usual.
#[derive(Debug, Default)]
pub(crate) struct ZeroedEnds {
    /// The most zeros at the end of a value that no lost sector explains.
    usual: usize,
    /// How many bytes each key may have lost.
    lost: BTreeMap<Vec<u8>, usize>,
}

impl ZeroedEnds {
    pub(crate) fn add(&mut self, key: &[u8], value: &Stored<'_>) {
        match value.in_zeroed_last_sector() {
            Some(count) => drop(self.lost.insert(key.to_vec(), count)),
            None => self.usual = self.usual.max(value.trailing_zeros()),
        }
    }

    /// For a key whose value was replaced, or is known to be right.
    pub(crate) fn forget(&mut self, key: &[u8]) {
        self.lost.remove(key);
    }

    /// The keys with more zeros there than are usual.
    pub(crate) fn keys(&self) -> impl Iterator<Item = &[u8]> {
        self.lost.iter().filter(|(_, count)| **count > self.usual.max(ORDINARY)).map(|(key, _)| key.as_slice())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    /// The keys in doubt, of values of 600 bytes: each with its trailing zeros, its bytes in the last sector, and whether it ends a leaf.
    fn in_doubt(values: &[(usize, u64, bool)]) -> Vec<u8> {
        let mut ends = ZeroedEnds::default();
        for (key, &(zeros, in_last_sector, ends_leaf)) in (0..).zip(values) {
            let bytes = [vec![b'v'; 600 - zeros], vec![0; zeros]].concat();
            ends.add(&[key], &Stored { bytes: &bytes, offset: 4096 + in_last_sector - 600, ends_leaf });
        }
        ends.keys().map(|key| key[0]).collect()
    }

    #[test_case(&[(30, 30, true)], &[0]; "the end of a leaf")]
    #[test_case(&[(33, 30, true)], &[0]; "after zeros of the client")]
    #[test_case(&[(506, 506, false)], &[0]; "before the leading zeros of the next name")]
    #[test_case(&[(30, 30, false)], &[]; "the next element is in that sector")]
    #[test_case(&[(30, 31, true)], &[]; "the sector has another byte")]
    #[test_case(&[(1, 1, true)], &[]; "an empty last field")]
    #[test_case(&[(7, 5, true), (7, 200, true)], &[]; "other values end so too")]
    #[test_case(&[(7, 200, true), (8, 8, true), (8, 8, true)], &[1, 2]; "more than others have")]
    fn a_zeroed_end_is_told_from_the_zeros_of_a_client(values: &[(usize, u64, bool)], keys: &[u8]) {
        assert_eq!(in_doubt(values), keys);
    }
}
