//! Each destination of the inventory has a copy of a snapshot.

use crate::bed::{Bed, output, script};
use crate::inventory::Cluster;
use anyhow::{Context, Result, ensure};
use serde_json::Value;
use std::path::Path;
use std::process::Command;

pub(crate) fn check(bed: &Bed, cluster: &Cluster, destination: &Value) -> Result<()> {
    let path = destination.as_str().or(destination["path"].as_str()).context("it has no path")?;
    let names = if let Some(prefix) = path.strip_prefix("s3://") {
        objects(cluster, destination, prefix)?
    } else if let Some((login, directory)) = path.split_once(":/") {
        bed.on(login.rsplit('@').next().unwrap_or(login), &["ls", &format!("/{directory}")])?
    } else {
        // The member that has taken a backup has copied it.
        cluster.members.iter().filter_map(|member| bed.on(&member.host, &["ls", path]).ok()).collect()
    };
    let start = format!("-{}-", cluster.first().cluster());
    ensure!(names.lines().any(|name| name.contains(&start) && name.contains(".db")), "it has no snapshot:\n{names}");
    Ok(())
}

/// The names that rclone lists. Only a store of the bed has an endpoint.
fn objects(cluster: &Cluster, destination: &Value, prefix: &str) -> Result<String> {
    let keys = cluster.first().credentials.first().context("the inventory has no etcd_backup_credentials")?;
    let mut rclone = Command::new(Path::new(output(&mut script("testbed/stores/install"))?.trim()).join("rclone"));
    rclone.env_clear().args(["lsf", "--config=", "--s3-provider=Other", &format!(":s3:{prefix}")]);
    rclone.arg("--s3-endpoint").arg(destination["endpoint"].as_str().context("it has no endpoint")?);
    rclone.arg("--s3-region").arg(destination["region"].as_str().unwrap_or("us-east-1"));
    output(rclone.args(["--s3-access-key-id", &keys.access_key_id, "--s3-secret-access-key", &keys.secret_access_key]))
}
