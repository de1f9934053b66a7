//! The scrape targets on a monitoring host are exactly the members.

use crate::bed::Bed;
use crate::inventory::{Cluster, Member};
use anyhow::{Result, ensure};
use std::collections::BTreeSet;

pub(crate) fn check(bed: &Bed, cluster: &Cluster, host: &str) -> Result<()> {
    let directory = cluster.first().targets_dir.as_deref().unwrap_or("/infra/targets/etcd");
    let names = r#"grep -lx " *cls: $1" "$0"/*.yml | xargs -r sed -n 's/^ *ins: //p'"#;
    let listed = bed.on(host, &["sh", "-c", names, directory, cluster.first().cluster()])?;
    let observed: BTreeSet<String> = listed.lines().map(str::to_owned).collect();
    let desired: BTreeSet<String> = cluster.members.iter().map(Member::name).collect();
    ensure!(observed == desired, "they are {observed:?}, and the inventory has {desired:?}");
    Ok(())
}
