//! Applies the steps of a plan.

use crate::release::observe::Entry;
use crate::release::params::ReleaseParams;
use crate::release::steps::Step;
use crate::release::user;
use etcd_config::version::Version;
use etcd_errors::Failure;
use etcd_host::mark;
use etcd_host::release::{create, link};
use etcd_local::storage::in_order;
use etcd_os::files::{parent, sync_dir};
use std::fs::rename;
use std::io;
use std::path::Path;

/// The subdirectory of the temporary directory with the unpacked release.
pub(crate) const NEW: &str = "new";
/// Its subdirectory for what is removed with it.
const FORMER: &str = "former";

/// Applies the steps one by one. Each is durable before the next one starts, and none leaves members without an etcd.
///
/// # Errors
///
/// Fails if a step fails. The message also has the completed steps.
pub(crate) fn apply(steps: &[Step], params: &ReleaseParams, stage: &Path) -> Result<(), Failure> {
    in_order(steps, |step| carry_out(step, params, stage), "correct that and run again, which continues from there")
}

fn carry_out(step: &Step, params: &ReleaseParams, stage: &Path) -> io::Result<()> {
    let directory = &params.directory;
    match step {
        Step::CreateUser(user) => user::create(user),
        Step::Unpack(version) => {
            let target = directory.join(known(*version)?.to_string());
            // A member may run this etcd, which therefore stays.
            if target.join("etcd").is_file() {
                rename(stage.join(NEW).join("etcdutl"), target.join("etcdutl"))?;
                return sync_dir(&target);
            }
            // An incomplete release.
            if target.symlink_metadata().is_ok() {
                rename(&target, stage.join(FORMER))?;
            }
            rename(stage.join(NEW), &target)?;
            sync_dir(directory)
        }
        Step::Switch { to, .. } => params.releases().switch(known(*to)?),
        Step::Link { path, to, former } => {
            create(parent(path))?;
            if *former != Entry::Missing {
                mark::keep(path)?;
            }
            link(to, path)
        }
        Step::Remove(version) => {
            rename(directory.join(version.to_string()), stage.join(FORMER))?;
            sync_dir(directory)
        }
    }
}

/// The version, which is known once the archive is unpacked.
fn known(version: Option<Version>) -> io::Result<Version> {
    version.ok_or_else(|| io::Error::other("the version is unknown"))
}
