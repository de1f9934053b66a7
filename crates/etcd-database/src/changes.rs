//! Reads the changes that a database has not compacted yet.

use crate::contents::{Record, compaction};
use crate::damage::Damage;
use crate::tree::{Visit, Walk};
use crate::verify::open;
use prost::Message;
use std::fs::File;
use std::io;

/// The stored format of a lease, `leasepb.Lease`.
#[derive(Clone, PartialEq, Message)]
struct Lease {
    #[prost(int64, tag = "1")]
    id: i64,
    #[prost(int64, tag = "2")]
    ttl: i64,
}

/// Visits each change from a revision on with its revision, whether it deletes, and its `mvccpb.KeyValue`. Visits none if a compaction
/// may have removed some.
///
/// # Errors
///
/// Those of `visit`; also if the file is not a valid etcd database.
pub fn since(file: &File, first: i64, mut visit: impl FnMut(i64, bool, &[u8]) -> io::Result<()>) -> Result<(), Damage> {
    let bolt = open(file)?;
    let mut walk = Walk::new(&bolt);
    let meta = walk.buckets()?.into_iter().find(|bucket| bucket.name == b"meta");
    let compacted = meta.map(|meta| compaction(&mut walk, &meta)).transpose()?.unwrap_or_default();
    if compacted.finished.max(compacted.scheduled) >= first {
        return Ok(());
    }
    entries(file, b"key", &mut |name, message| match Record::of(name)? {
        // An empty record marks the first revision after a restore.
        Record { revision, deletes } if revision >= first && !message.is_empty() => {
            Ok(visit(revision, deletes, message)?)
        }
        _ => Ok(()),
    })
}

/// Visits the ID and the granted TTL of each lease.
///
/// # Errors
///
/// Like [`since`].
pub fn leases(file: &File, mut visit: impl FnMut(i64, i64) -> io::Result<()>) -> Result<(), Damage> {
    entries(file, b"lease", &mut |_, message| {
        let lease = Lease::decode(message).map_err(|_| Damage::structure("it has an invalid lease"))?;
        Ok(visit(lease.id, lease.ttl)?)
    })
}

fn entries(file: &File, name: &[u8], visit: &mut Visit<'_>) -> Result<(), Damage> {
    let bolt = open(file)?;
    let mut walk = Walk::new(&bolt);
    walk.buckets()?.iter().filter(|bucket| bucket.name == name).try_for_each(|bucket| walk.entries(bucket, visit))
}
