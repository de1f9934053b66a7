//! What tells a revision from another one with the same number, as after data has gone back under the same cluster ID.

use sha2::{Digest, Sha256};

/// Two digests of a revision, which are the same on all members. 0 stands for an unknown one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Link {
    /// Covers the sizes of values and not their content, because it is in names, which are not encrypted.
    pub tag: u32,
    /// Covers everything.
    pub digest: u32,
}

impl Link {
    /// That which a name tells.
    #[must_use]
    pub fn of_tag(tag: u32) -> Self {
        Self { tag, digest: 0 }
    }

    /// Whether they are known to be of different revisions.
    #[must_use]
    pub fn contradicts(self, other: Self) -> bool {
        [(self.tag, other.tag), (self.digest, other.digest)]
            .iter()
            .any(|(one, two)| *one != 0 && *two != 0 && one != two)
    }
}

/// Computes the link of a revision from its changes.
#[derive(Clone, Debug, Default)]
pub struct Linker {
    tag: Sha256,
    digest: crc32fast::Hasher,
}

impl Linker {
    /// Adds a change: the key, and for a put its version and the whole `mvccpb.KeyValue`.
    pub fn add(&mut self, key: &[u8], version: i64, message: &[u8]) {
        self.tag.update(key);
        self.tag.update(version.to_le_bytes());
        self.tag.update((message.len() as u64).to_le_bytes());
        self.digest.update(key);
        self.digest.update(message);
    }

    /// The link in the cluster with this ID.
    #[must_use]
    pub fn finish(self, cluster_id: u64) -> Link {
        let hash = self.tag.chain_update(cluster_id.to_le_bytes()).finalize();
        Link {
            tag: u32::from_be_bytes([hash[0], hash[1], hash[2], hash[3]]).max(1),
            digest: self.digest.finalize().max(1),
        }
    }
}
