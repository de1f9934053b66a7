//! How a member is protected: TLS, the source of its certificate, and authentication.

use crate::Opening;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Where the certificate of a member comes from (`etcd_cert_method`).
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum CertMethod {
    /// The collection's CA signs it.
    #[default]
    Ca,
    /// It is copied from the user's files.
    Files,
    /// The user's command signs it.
    Command,
}

/// The files with which modules and timers connect on a host, by the names of their options.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct ClientFiles {
    /// The CA certificates.
    pub ca_cert: String,
    /// The certificate.
    pub client_cert: String,
    /// Its key.
    pub client_key: String,
}

impl Default for ClientFiles {
    fn default() -> Self {
        Self {
            ca_cert: "/etc/etcd/ca.crt".into(),
            client_cert: "/etc/etcd/server.crt".into(),
            client_key: "/etc/etcd/server.key".into(),
        }
    }
}

/// The certificate of `etcd_client_cert_file`, with which a host connects in place of its member's.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct ClientCertificate {
    /// Its path on the host.
    pub cert: String,
    /// The path of its key.
    pub key: String,
    /// Whether it stands for a user, so that etcdctl needs no password.
    pub logs_in: bool,
}

impl Default for ClientCertificate {
    /// The member's own.
    fn default() -> Self {
        let ClientFiles { client_cert: cert, client_key: key, .. } = ClientFiles::default();
        Self { cert, key, logs_in: false }
    }
}

/// The protection that the inventory asks for.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Security {
    /// `etcd_tls`.
    pub tls: bool,
    /// `etcd_plain_clients`, with TLS.
    pub plain_clients: bool,
    /// `etcd_authentication`.
    pub authentication: bool,
    /// `etcd_client_cert_file`, with TLS.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client: Option<ClientCertificate>,
    /// `etcd_cert_method`.
    pub method: CertMethod,
    /// Whether the user has separate files for the peer port.
    pub peer_files: bool,
    /// Whether its peers have the user's certificates from the CA of clients, and the inventory does not say which names pass.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub peers_unspecified: bool,
    /// What its host connects with.
    pub files: ClientFiles,
    /// Whom its configuration lets in.
    #[serde(default)]
    pub openings: BTreeSet<Opening>,
}

impl Default for Security {
    fn default() -> Self {
        Self {
            tls: true,
            plain_clients: false,
            authentication: true,
            client: None,
            method: CertMethod::Ca,
            peer_files: false,
            peers_unspecified: false,
            files: ClientFiles::default(),
            openings: BTreeSet::new(),
        }
    }
}

impl Security {
    /// [`Self::files`], with [`Self::client`] in place of the member's certificate.
    #[must_use]
    pub fn connection(&self) -> ClientFiles {
        let Some(ClientCertificate { cert, key, .. }) = self.client.clone() else { return self.files.clone() };
        ClientFiles { client_cert: cert, client_key: key, ..self.files.clone() }
    }

    /// Whether runs request its certificate, and have it signed.
    #[must_use]
    pub fn issues(&self) -> bool {
        self.tls && self.method != CertMethod::Files
    }

    /// Whether runs copy any certificate from the user's files.
    #[must_use]
    pub fn copies(&self) -> bool {
        self.tls && (self.method == CertMethod::Files || self.peer_files)
    }
}

/// How far the rotation of a CA has come.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum Rotation {
    /// The new CA exists.
    Created,
    /// Both are trusted, and the old one signs.
    Trusted,
    /// Both are trusted, and the new one signs.
    Signing,
    /// Only the new one is trusted.
    Replaced,
}
