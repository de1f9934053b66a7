//! The changes of a draft in a temporary file.

use crate::damage::Damage;
use crate::load::BUFFER;
use prost::Message;
use std::fs::File;
use std::io::{self, BufRead, BufReader, BufWriter, Read, Seek, Write};
use std::path::Path;

/// The name of a record that is no deletion.
pub(crate) fn name_of(revision: i64, position: i64) -> Vec<u8> {
    [&revision.to_be_bytes()[..], b"_", &position.to_be_bytes()].concat()
}

/// The value of the record of a deletion.
pub(super) fn tombstone(key: &[u8]) -> Vec<u8> {
    Put { key: key.to_vec(), ..Put::default() }.encode_to_vec()
}

/// Names with values in a temporary file. All are added before the first is read.
pub(super) struct Spool {
    pub(super) output: BufWriter<File>,
    pub(super) size: u64,
}

impl Spool {
    pub(super) fn new(dir: &Path) -> io::Result<Self> {
        Ok(Self { output: BufWriter::with_capacity(BUFFER, tempfile::tempfile_in(dir)?), size: 0 })
    }

    pub(super) fn add(&mut self, name: &[u8], value: &[u8]) -> io::Result<()> {
        for part in [name, value] {
            let length = u32::try_from(part.len()).map_err(io::Error::other)?.to_le_bytes();
            self.output.write_all(&length)?;
            self.output.write_all(part)?;
            self.size += (length.len() + part.len()) as u64;
        }
        Ok(())
    }

    pub(super) fn read(&mut self, mut visit: impl FnMut(&[u8], &[u8]) -> Result<(), Damage>) -> Result<(), Damage> {
        self.output.rewind()?;
        let mut input = BufReader::with_capacity(BUFFER, self.output.get_ref());
        let (mut name, mut value) = (Vec::new(), Vec::new());
        while !input.fill_buf()?.is_empty() {
            for part in [&mut name, &mut value] {
                let mut length = [0; 4];
                input.read_exact(&mut length)?;
                part.resize(u32::from_le_bytes(length) as usize, 0);
                input.read_exact(part)?;
            }
            visit(&name, &value)?;
        }
        Ok(())
    }
}

/// An `mvccpb.KeyValue`. etcd does not start with a record that it cannot decode as one.
#[derive(Message)]
pub(super) struct Put {
    #[prost(bytes = "vec", tag = "1")]
    pub(super) key: Vec<u8>,
    #[prost(int64, tag = "2")]
    pub(super) create_revision: i64,
    #[prost(int64, tag = "3")]
    pub(super) mod_revision: i64,
    #[prost(int64, tag = "4")]
    pub(super) version: i64,
    #[prost(bytes = "vec", tag = "5")]
    pub(super) value: Vec<u8>,
    #[prost(int64, tag = "6")]
    pub(super) lease: i64,
}
