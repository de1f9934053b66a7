//! The desired state of a run, as the roles get it.

use crate::host::Host;
use crate::identity::Resolved;
use crate::monitoring::Monitoring;
use crate::places::Files;
use crate::removal::Scope;
use etcd_facts::consumers::Consumers;
use etcd_facts::{Cluster, File, Monitor, NamedLocation, Steps};
use etcd_pki::claim::NameClaim;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// The clusters and hosts of an inventory. Module `etcd_inventory` documents the fields.
#[derive(Serialize)]
pub(crate) struct InventoryReport<'a> {
    pub(crate) resolved: Option<Resolved>,
    pub(crate) removal: Option<Scope<'a>>,
    pub(crate) missing_authorities: Vec<&'a Path>,
    pub(crate) claims: Vec<&'a NameClaim>,
    pub(crate) clusters: &'a BTreeMap<String, Cluster>,
    pub(crate) hosts: BTreeMap<&'a str, Host<'a>>,
    pub(crate) releases: BTreeSet<String>,
    pub(crate) file: Option<NamedLocation>,
    pub(crate) earlier_file: Option<NamedLocation>,
    pub(crate) files: &'a Files,
    pub(crate) targets: Vec<File>,
    pub(crate) password_files: [File; 1],
    pub(crate) monitoring: Option<Monitoring>,
    pub(crate) monitors: Vec<Monitor>,
    pub(crate) tags: Vec<String>,
    pub(crate) consumers: BTreeMap<String, Consumers>,
    pub(crate) steps: Steps,
}
