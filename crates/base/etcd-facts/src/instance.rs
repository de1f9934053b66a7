//! A running etcd, however it was installed. `etcd_adopt` returns it, and `etcd_plan` reads it.

use crate::Listed;
use crate::fact::is_default;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::path::PathBuf;

/// A process that runs as a member, or what would start one.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Instance {
    /// The unit whose main process it is.
    pub unit: Option<String>,
    /// Whether this collection has written that unit.
    pub managed: bool,
    /// The drop-ins of that unit.
    pub drop_ins: Vec<PathBuf>,
    /// Whether it is a static pod.
    pub static_pod: bool,
    /// The tool that alone configures it, if its supervisor names one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tool: Option<String>,
    /// Whether runs can repair it as it is, although it has the unit of another installer.
    #[serde(default, skip_serializing_if = "is_default")]
    pub repairable: bool,
    /// Whether it does not run, so that its unit or manifest and its data describe it.
    #[serde(default, skip_serializing_if = "is_default")]
    pub down: bool,
    /// Why its last run has ended, from its log, if it does not run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failure: Option<String>,
    /// Its executable, unless that is the one that the roles would choose.
    pub binary: Option<PathBuf>,
    /// The version of the process.
    pub version: Option<String>,
    /// Its data directory.
    pub data_dir: PathBuf,
    /// The IDs in its data. Empty for a supervised member without any.
    pub member_id: String,
    /// See `member_id`.
    pub cluster_id: String,
    /// Its settings, as keys of etcd's configuration file.
    pub config: Map<String, Value>,
    /// Its settings that such a file cannot have.
    pub untranslated: Vec<String>,
    /// The settings that it was given, and that its etcd ignores.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ignored: Vec<String>,
    /// Its short-lived certificates whose files the user etcd cannot read, so that a takeover would copy them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unfollowed: Vec<PathBuf>,
    /// The files in its settings that the user etcd could not use after a takeover.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub denied: Vec<crate::Denied>,
    /// Its certificates that a takeover would refuse, each as its path and its problems.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unusable: Vec<String>,
    /// The members of its cluster.
    pub members: Vec<Listed>,
    /// Whether it is a learner.
    pub learner: bool,
    /// Whether authentication is enabled, or why the member does not say.
    pub authentication: crate::Fact<bool>,
    /// What its host needs to query it.
    #[serde(default, skip_serializing_if = "is_default")]
    pub access: MemberAccess,
}

/// What a host needs to query its member, if the member's certificate and root's password do not suffice.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct MemberAccess {
    /// Whether it needs the member's certificate for peers, because the member rejects the one for clients.
    pub peer_certificate: bool,
    /// Whether root has no password.
    pub passwordless_root: bool,
    /// Whether the common name of that certificate is a user with the role root.
    pub root_by_certificate: bool,
}

impl Instance {
    /// The value of a key of [`Self::config`], as in `peer-transport-security/cert-file`.
    #[must_use]
    pub fn text(&self, path: &str) -> Option<&str> {
        let (first, inner) = path.split_once('/').map_or((path, None), |(first, inner)| (first, Some(inner)));
        let value = self.config.get(first)?;
        inner.map_or(Some(value), |inner| value.get(inner))?.as_str()
    }

    /// The URLs of a key.
    #[must_use]
    pub fn urls(&self, key: &str) -> Vec<&str> {
        self.text(key).unwrap_or_default().split(',').filter(|url| !url.is_empty()).collect()
    }

    /// Whether only another tool configures it, so that its definition says who it is, whatever its data says.
    #[must_use]
    pub fn is_supervised(&self) -> bool {
        self.static_pod || self.tool.is_some()
    }

    /// Whether its definition says who it is, because its data may be lost.
    #[must_use]
    pub fn is_defined(&self) -> bool {
        self.is_supervised() || self.down
    }

    /// Whether it is a cluster of its own on localhost, as a package starts it.
    #[must_use]
    pub fn is_standalone(&self) -> bool {
        !self.is_supervised() && self.peer_urls() == [crate::DEFAULT_PEER_URL]
    }

    /// The peer URLs that its cluster has for it. For such a member its own, because a restore by hand leaves localhost there.
    #[must_use]
    pub fn peer_urls(&self) -> Vec<&str> {
        let advertised = self.urls("initial-advertise-peer-urls");
        match self.members.iter().find(|listed| listed.id == self.member_id) {
            Some(own) if !self.is_supervised() || advertised.is_empty() => {
                own.peer_urls.iter().map(String::as_str).collect()
            }
            _ if advertised.is_empty() && self.down => vec![crate::DEFAULT_PEER_URL],
            _ => advertised,
        }
    }

    /// The renewals that a takeover would end, each with the way to keep it.
    pub fn lost_renewals(&self) -> impl Iterator<Item = String> {
        self.unfollowed.iter().map(|path| {
            format!(
                "the renewal of {} in place (to keep it, let the user etcd read that file and its key)",
                path.display()
            )
        })
    }

    /// Why it cannot be taken over, whatever the inventory says.
    #[must_use]
    pub fn obstacles(&self) -> Vec<String> {
        let secure = |urls: Vec<&str>| urls.iter().any(|url| url.starts_with("https://"));
        let (clients, peers) = (secure(self.urls("advertise-client-urls")), secure(self.peer_urls()));
        let lacks = |section: &str| self.text(&format!("{section}-transport-security/cert-file")).is_none();
        let has_ca = ["client", "peer"]
            .iter()
            .any(|section| self.text(&format!("{section}-transport-security/trusted-ca-file")).is_some());
        let obstacles = [
            (
                self.static_pod,
                "it is a static pod, which the kubelet would start again, and its installer would rewrite; backups, restores and repairs of kubeadm's need no takeover",
            ),
            (!self.static_pod && self.is_supervised(), "only another tool configures it; restores and repairs work"),
            (
                !self.is_supervised() && self.unit.is_none(),
                "it is not the main process of a systemd unit, so nothing could start it again after a failure",
            ),
            (clients != peers, "it has TLS for only one of clients and peers"),
            (
                clients && lacks("client") || peers && lacks("peer"),
                "it creates its own certificates (auto-tls), which nobody can verify",
            ),
            (
                clients && !lacks("client") && !has_ca,
                "it has no trusted-ca-file, with which its certificate could be verified",
            ),
            (self.peer_urls().len() > 1, "it has several peer URLs"),
        ];
        obstacles.into_iter().filter(|(applies, _)| *applies).map(|(_, why)| why.to_owned()).collect()
    }
}
