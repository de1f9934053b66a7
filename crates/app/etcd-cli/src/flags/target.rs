//! Where backups and recordings go.

use super::BucketFlags;
use crate::run::Run;
use clap::Args;
use etcd_backup_program::DirectSettings;
use etcd_backup_program::exposure::refuse_exposed_flag;
use etcd_errors::Failure;
use etcd_local::disk;
use etcd_pki::git;
use serde_json::{Value, json};
use std::path::{Component, Path, PathBuf};

#[derive(Debug, Args)]
#[command(next_help_heading = "Destination")]
pub(crate) struct TargetFlags {
    #[arg(long, value_name = "PLACE", help = format!(
        "A directory, {}, or HOST:/DIR over ssh. It may be given several times", BucketFlags::notations()
    ))]
    to: Vec<String>,
    /// Encrypts for this public key of age. It may be given several times
    #[arg(long, value_name = "age1...", requires = "to")]
    recipient: Vec<String>,
    /// Lets copies leave this machine unencrypted. Otherwise they need --recipient, or the store's own encryption, such as --s3-option
    /// server_side_encryption=AES256
    #[arg(long, requires = "to", conflicts_with = "recipient")]
    plain: bool,
    /// The name in the names of the files [default: etcd]
    #[arg(long, value_name = "NAME")]
    cluster: Option<String>,
    /// The directory of this machine that is written first, and not encrypted [default: the first directory in --to; or else a temporary one
    /// for backup, and ~/.local/state/quorum-etcd for record]
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
    #[command(flatten)]
    bucket: BucketFlags,
}

impl TargetFlags {
    pub(crate) fn is_given(&self) -> bool {
        !self.to.is_empty() || self.dir.is_some()
    }

    /// The settings of a job, which keeps all. `usual_dir` gets the name of the cluster, if no directory is named.
    pub(crate) fn given(
        &self,
        run: &Run,
        usual_dir: impl FnOnce(&str) -> Result<PathBuf, Failure>,
    ) -> Result<DirectSettings, Failure> {
        let own = run.own_backups();
        let cluster = self.cluster.clone().or_else(|| Some(own?.cluster.clone())).unwrap_or_else(|| "etcd".into());
        let (mut dir, mut copy_to, mut credentials) =
            (self.dir.as_deref().map(absolute).transpose()?, Vec::new(), Vec::new());
        for place in &self.to {
            let mut item = if place.contains(":/") {
                let (item, keys) = self.bucket.destination(place, own)?;
                credentials.extend(keys);
                item
            } else if dir.is_none() && self.recipient.is_empty() {
                let first = absolute(place.as_ref())?;
                self.check_encryption(&[json!(first.to_string_lossy())], run)?;
                dir = Some(first);
                continue;
            } else {
                json!({ "path": absolute(place.as_ref())?.to_string_lossy(), "anywhere": true })
            };
            if !self.recipient.is_empty() {
                item["recipients"] = json!(self.recipient);
            }
            copy_to.push(item);
        }

        self.check_encryption(&copy_to, run)?;

        let dir = dir.map_or_else(|| usual_dir(&cluster).and_then(|dir| absolute(&dir)), Ok)?;
        let connection = run.connection()?.clone();
        for named in self.to.iter().filter(|place| !place.contains(":/")).map(Path::new).chain(self.dir.as_deref()) {
            keep_out_of_git(&absolute(named)?)?;
        }
        Ok(DirectSettings {
            cluster,
            connection,
            dir,
            copy_to,
            credentials,
            keep: None,
            keep_days: None,
            recording_keep: None,
        })
    }

    fn check_encryption(&self, copy_to: &[Value], run: &Run) -> Result<(), Failure> {
        let installed = run.own_backups().map(|config| config.destinations.as_slice()).unwrap_or_default();
        if self.plain { Ok(()) } else { refuse_exposed_flag(copy_to, installed) }
    }
}

/// Makes git ignore the snapshots and recordings in a directory that is new, or in a checkout.
fn keep_out_of_git(dir: &Path) -> Result<(), Failure> {
    if dir.exists() && !git::is_in_checkout(dir) {
        return Ok(());
    }
    disk::make_dir(dir, 0o700)?;
    git::ignore_matching(dir, &["/*.db", "/*.db.*", "/.*.part", "/recording/"])
        .map_err(|error| Failure::io(format_args!("keep {} out of git", dir.display()), error))
}

/// Without `..`, which a destination must not have. The directory need not exist yet.
fn absolute(path: &Path) -> Result<PathBuf, Failure> {
    let failed = |error| Failure::io(format_args!("find {}", path.display()), error);
    let mut resolved = PathBuf::new();
    for part in std::path::absolute(path).map_err(failed)?.components() {
        resolved.push(part);
        if part == Component::ParentDir {
            resolved = resolved.canonicalize().map_err(failed)?;
        }
    }
    Ok(resolved)
}
