//! The newest root page of a file, whether or not a meta page leads to it.

use crate::tables::{Buckets, KEYS, META};
use etcd_database::remains::{self, Bucket, Element, Survey};
use std::fs::File;
use std::io;

/// The buckets of the root page with the highest applied index, without the keys, whose tree may have been overwritten since.
pub(crate) fn buckets(file: &File) -> io::Result<Buckets> {
    let Some(pages) = remains::pages(file)? else { return Ok(Buckets::default()) };
    let mut root = (0, Vec::new());
    remains::scan(&pages, &mut |leaf| {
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

    Buckets::of(&mut Survey::new(&pages), root.1)
}
