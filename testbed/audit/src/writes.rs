//! Each member acknowledges a write, and has exactly the writes of all audits so far.
//!
//! Their keys are in the file CLUSTER.ledger of the bed. A test that takes a cluster back to a snapshot takes that file back too.

use crate::bed::Bed;
use crate::inventory::Cluster;
use anyhow::{Result, ensure};
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::Write;
use std::time::UNIX_EPOCH;

pub(crate) fn check(bed: &Bed, cluster: &Cluster) -> Result<()> {
    let path = bed.directory.join(format!("{}.ledger", cluster.first().cluster()));
    let mut ledger = File::options().create(true).append(true).open(&path)?;
    for member in &cluster.members {
        let key = format!("/audit/{}", UNIX_EPOCH.elapsed()?.as_nanos());
        bed.as_root(member, &["put", &key, &key])?;
        writeln!(ledger, "{key}")?;
    }
    let ledger = fs::read_to_string(&path)?;
    let acknowledged: BTreeSet<_> = ledger.lines().collect();
    for member in &cluster.members {
        let values = bed.as_root(member, &["get", "--prefix", "/audit/", "--print-value-only"])?;
        let found: BTreeSet<_> = values.lines().collect();
        let (lost, unexpected) = (&acknowledged - &found, &found - &acknowledged);
        ensure!(lost.is_empty(), "{} has lost {lost:?}", member.name());
        ensure!(unexpected.is_empty(), "{} should not have {unexpected:?}", member.name());
    }
    Ok(())
}
