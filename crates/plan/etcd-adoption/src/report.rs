//! What each state reports.

use etcd_facts::{Installer, Instance, Object};
use serde::Serialize;
use std::collections::BTreeMap;
use std::ops::Not;
use std::path::PathBuf;

/// The report of one state.
#[derive(Debug, Serialize)]
#[serde(untagged)]
pub enum AdoptionReport {
    /// What a host runs.
    Inspected {
        /// Its instances of etcd.
        etcd: Vec<Instance>,
        /// Its directories with the data of a member.
        data_dirs: Vec<PathBuf>,
        /// The installer of its Kubernetes.
        installer: Option<Installer>,
        /// Whether it has this collection's unit.
        own_unit: bool,
    },
    /// The inventory of the clusters.
    Described {
        /// Its content.
        inventory: String,
        /// The lines for the user.
        report: Vec<String>,
    },
    /// The members that a repair can work on.
    Found {
        /// The variables of each host.
        variables: BTreeMap<String, Object>,
        /// The lines for the user.
        report: Vec<String>,
        /// Whether only their data was found.
        #[serde(skip_serializing_if = "Not::not")]
        unsupervised: bool,
    },
}
