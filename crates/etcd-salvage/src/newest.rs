//! The newest things that any page of a file has, whether or not a tree leads to it.

use crate::record::Record;
use crate::tables::{Buckets, KEYS, META};
use etcd_database::remains::{self, Bucket, Element, Survey};
use std::fs::File;
use std::io;

/// What a scan of all pages has found.
#[derive(Debug, Default)]
pub(crate) struct Newest {
    /// The highest revision of a record.
    pub(crate) revision: i64,
    /// The buckets of the root page with the highest applied index, without the keys, whose tree may have been overwritten since.
    pub(crate) buckets: Buckets,
}

impl Newest {
    pub(crate) fn of(file: &File) -> io::Result<Self> {
        let Some(pages) = remains::pages(file)? else { return Ok(Self::default()) };
        let (mut revision, mut root) = (0, (0, Vec::new()));
        remains::scan(&pages, &mut |leaf| {
            let last = leaf.last().and_then(Record::of).map_or(0, |record| record.name.revision);
            revision = revision.max(last);

            let is_small = |bucket: &Bucket| bucket.name != KEYS.as_bytes();
            let buckets: Vec<_> = leaf.iter().filter_map(Element::bucket).filter(is_small).collect();
            if let Some(meta) = buckets.iter().find(|bucket| bucket.name == META.as_bytes() && bucket.is_inline()) {
                let applied = Buckets::of(&mut Survey::new(&pages), vec![meta.clone()])?.tables.applied();
                if applied > root.0 {
                    root = (applied, buckets);
                }
            }
            Ok(())
        })?;

        Ok(Self { revision, buckets: Buckets::of(&mut Survey::new(&pages), root.1)? })
    }
}
