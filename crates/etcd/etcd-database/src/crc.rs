//! The checksum of etcd's `HashKV`: CRC-32C over the name of the bucket, then over name and value of records.

use crc_fast::{CrcAlgorithm, Digest};

/// Records are summed in batches of this size, because the library is slow for a few bytes.
const BATCH: usize = 32 << 10;

/// The checksum so far.
pub(crate) struct Crc {
    digest: Digest,
    pending: Vec<u8>,
}

impl Default for Crc {
    fn default() -> Self {
        Self { digest: Digest::new(CrcAlgorithm::Crc32Iscsi), pending: b"key".to_vec() }
    }
}

impl Crc {
    pub(crate) fn add(&mut self, name: &[u8], value: &[u8]) {
        self.pending.extend_from_slice(name);
        self.pending.extend_from_slice(value);
        if self.pending.len() >= BATCH {
            self.digest.update(&self.pending);
            self.pending.clear();
        }
    }

    pub(crate) fn sum(mut self) -> u32 {
        self.digest.update(&self.pending);
        self.digest.finalize() as u32
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_records_it_is_the_hash_of_a_new_cluster() {
        assert_eq!(Crc::default().sum(), 1_084_519_789);
    }
}
