//! The records in the bucket `key`: one for each change of a key.

use etcd_database::remains::Element;
use etcd_database::{StoredKeyValue, key_value};
use prost::encoding::encoded_len_varint;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};

/// No cluster gets this far, so sums of revisions do not overflow.
const MAX_REVISION: i64 = i64::MAX - (1 << 40);

/// The name of a record. Names are ordered as their bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Name {
    pub(crate) revision: i64,
    /// Within the transaction, from 0.
    pub(crate) position: i64,
    pub(crate) deletes: bool,
}

impl Name {
    pub(crate) fn parse(bytes: &[u8]) -> Option<Self> {
        let (revision, rest) = bytes.split_first_chunk()?;
        let (position, mark) = rest.strip_prefix(b"_")?.split_first_chunk()?;
        let (revision, position) = (i64::from_be_bytes(*revision), i64::from_be_bytes(*position));
        let is_possible = [revision, position].iter().all(|number| (0..MAX_REVISION).contains(number));
        (is_possible && matches!(mark, b"" | b"t")).then_some(Self { revision, position, deletes: !mark.is_empty() })
    }

    pub(crate) fn to_bytes(self) -> Vec<u8> {
        let mark: &[u8] = if self.deletes { b"t" } else { b"" };
        [&self.revision.to_be_bytes(), &b"_"[..], &self.position.to_be_bytes(), mark].concat()
    }
}

/// A record that etcd can have written.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Record<'a> {
    pub(crate) name: Name,
    pub(crate) fields: StoredKeyValue<'a>,
    /// The encoded fields.
    pub(crate) message: &'a [u8],
    /// Their offset in the file.
    pub(crate) offset: u64,
}

impl<'a> Record<'a> {
    pub(crate) fn of(element: &Element<'a>) -> Option<Self> {
        Self::new(Name::parse(element.name)?, element.value, element.offset)
    }

    pub(crate) fn new(name: Name, message: &'a [u8], offset: u64) -> Option<Self> {
        let fields = key_value(message).ok()?;
        let StoredKeyValue { key, version, create_revision, mod_revision, value, lease } = fields;

        // Zeros and other garbage are often valid protobuf, but not in the shortest encoding of these fields.
        let numbers = [version, create_revision.cast_unsigned(), mod_revision.cast_unsigned(), lease.cast_unsigned()];
        let texts = [key, value].map(|text| field_length(text.len() as u64) + text.len());
        let is_exact = numbers.map(field_length).iter().chain(&texts).sum::<usize>() == message.len();

        let is_put = mod_revision == name.revision && (1..=mod_revision).contains(&create_revision) && version > 0;
        let is_valid = message.is_empty() || (!key.is_empty() && (name.deletes || is_put));
        (is_exact && is_valid).then_some(Self { name, fields, message, offset })
    }

    /// The offset of the key's value in the file. Only the lease follows it.
    pub(crate) fn value_offset(&self) -> u64 {
        let rest = self.fields.value.len() + field_length(self.fields.lease.cast_unsigned());
        self.offset + (self.message.len() - rest) as u64
    }

    /// Whether it only marks the revision with which a restored cluster starts.
    pub(crate) fn is_mark(&self) -> bool {
        self.message.is_empty()
    }

    pub(crate) fn is_put(&self) -> bool {
        !self.name.deletes && !self.is_mark()
    }
}

/// The length of an encoded number with its tag. Zero is left out.
fn field_length(number: u64) -> usize {
    if number == 0 { 0 } else { 1 + encoded_len_varint(number) }
}

/// A number that stands for a key, or for anything else.
pub(crate) fn hash(value: impl Hash) -> u64 {
    BuildHasherDefault::<DefaultHasher>::new().hash_one(value)
}

/// A number that stands for a key with a value.
pub(crate) fn hash_put(key: &[u8], value: &[u8]) -> u64 {
    hash((key, value.len(), crc_fast::crc32_iscsi(value)))
}
