//! Reads members, however they were installed, and describes their clusters as an inventory.
//!
//! This crate must not change a host.

/// How root logs in.
mod access;
/// The inventory and the report.
mod describe;
/// The variables for a repair without an inventory.
mod found;
/// The instances on a host.
mod inspect;
/// What each state reports.
mod report;
/// The settings that hosts which are added get.
mod shared;
/// Members of which only the data is found.
mod unsupervised;
/// The variables that describe a member.
mod variables;

use etcd_errors::Failure;
use etcd_facts::{Context, Outcome};
use etcd_host::facts::installer;
pub use report::AdoptionReport;
use serde::Deserialize;
use std::path::PathBuf;

/// The parameters, with a variant for each `state`.
#[derive(Debug, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
pub enum AdoptionRequest {
    /// On a host.
    Inspected {
        /// Where the user says that the data is.
        data_dir: Option<PathBuf>,
    },
    /// On the controller.
    Described(describe::DescribeRequest),
    /// On the controller.
    Found(found::RepairRequest),
}

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(params: AdoptionRequest, context: &Context) -> Result<Outcome<AdoptionReport>, Failure> {
    match params {
        AdoptionRequest::Inspected { data_dir } => {
            let data_dirs = unsupervised::data_dirs(data_dir);
            let etcd = inspect::instances(&data_dirs)?;
            let (installer, own_unit) = (installer::kubernetes(), installer::is_own());
            Ok(Outcome::of(false, AdoptionReport::Inspected { etcd, data_dirs, installer, own_unit }))
        }
        AdoptionRequest::Found(request) => found::run(request),
        AdoptionRequest::Described(request) => describe::run(&request, context),
    }
}
