//! Members that another tool configures, and that runs repair as they are.

use crate::Settings;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// A member that another tool configures, as its supervisor reports it. Runs repair its data, and write none of its files.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Supervised {
    /// What it is, as a noun whose plural ends in s: `static pod`.
    pub kind: String,
    /// The file that defines it.
    pub file: PathBuf,
    /// The tool that writes that file, upgrades the member, and renews its certificates.
    pub tool: String,
    /// The release that the next start would run.
    pub version: Option<String>,
    /// Its settings, with the paths of the host.
    pub settings: Settings,
    /// Whether it has a process.
    pub runs: bool,
    /// Whether it is to stay down, also through a boot, even if the process still runs.
    pub stopped: bool,
    /// The commands with which a person stops it in that way.
    pub stop_command: String,
    /// Why its last run has ended, from its log, if it does not run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failure: Option<String>,
    /// What else there is to know if it is a unit of systemd, which a takeover can replace.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<ForeignUnit>,
}

/// The unit with which another installer runs a member.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct ForeignUnit {
    /// Its name.
    pub name: String,
    /// Its `ActiveState`.
    pub status: String,
    /// Whether its settings have `force-new-cluster`.
    pub forces_new_cluster: bool,
    /// Whether files of its data belong to another user than the unit's, as after a restore by root.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_wrong_owners: bool,
    /// The certificates in its settings that have expired.
    pub expired: Vec<ExpiredCertificate>,
}

/// A certificate that has expired, with what its successor needs.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
pub struct ExpiredCertificate {
    /// Its file.
    pub path: PathBuf,
    /// Whether that is a `trusted-ca-file`, which etcd reads only at its start.
    pub is_ca: bool,
    /// Its subject.
    pub subject: String,
    /// Its subject alternative names.
    pub names: Vec<String>,
    /// The subject of its issuer.
    pub issuer: String,
}

impl Supervised {
    /// How such members get a quota that was raised in the inventory.
    #[must_use]
    pub fn applying_quota(&self) -> String {
        let file = self.file.display();
        match &self.unit {
            Some(ForeignUnit { name, .. }) => {
                format!("set etcd's quota-backend-bytes to it in {file}, and restart {name}, on one host at a time")
            }
            None => format!("set --quota-backend-bytes to it in {file} of one host at a time"),
        }
    }
}
