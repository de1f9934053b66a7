//! An application that uses a cluster, as the inventory describes it.

use crate::consumers::username::with_digest;
use etcd_facts::{State, desired};
use nix::unistd::{getegid, geteuid};
use secrecy::{ExposeSecret, SecretString};
use serde::Deserialize;
use serde_json::Value;
use std::path::{Path, PathBuf};

/// What a consumer does when a file has changed.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq, PartialOrd, Ord, strum::IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum Reaction {
    /// It reads the file by itself, or only when it starts.
    Nothing,
    /// `systemctl reload`.
    Reload,
    /// `systemctl restart`.
    Restart,
}

/// An application whose needs are known. It converts into the name of its unit.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq, strum::IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "kebab-case")]
pub(crate) enum Preset {
    /// Reads its certificate at each connection.
    Patroni,
    /// Reads its configuration only when it starts.
    VipManager,
    Haproxy,
    Confd,
    KubeApiserver,
}

impl Preset {
    /// The reactions to a change of the endpoints, the user or the password, and to a change of the certificate.
    fn reactions(self) -> [Reaction; 2] {
        match self {
            Self::Patroni => [Reaction::Reload, Reaction::Nothing],
            Self::Haproxy => [Reaction::Reload, Reaction::Reload],
            Self::VipManager | Self::Confd | Self::KubeApiserver => [Reaction::Restart, Reaction::Restart],
        }
    }
}

/// A consumer.
#[derive(Clone, Debug, Deserialize)]
pub struct Consumer {
    /// The name of its user and role in etcd.
    pub name: String,
    /// Its hosts, or groups of them.
    #[serde(default)]
    pub hosts: Vec<String>,
    /// Its user in etcd.
    pub user: Option<ConsumerUser>,
    pub(crate) certificate: Option<Certificate>,
    pub(crate) endpoints: Option<Endpoints>,
    preset: Option<Preset>,
    unit: Option<String>,
    /// A URL or a command that tells whether it works.
    pub(crate) check: Option<String>,
    /// Whether it should exist.
    #[serde(default)]
    pub state: State,
}

/// Its user in etcd.
#[derive(Clone, Debug, Deserialize)]
pub struct ConsumerUser {
    /// None if it logs in by the name in its certificate.
    pub password: Option<SecretString>,
    /// The prefixes that it reads and writes.
    #[serde(default)]
    pub readwrite: Vec<String>,
    /// The prefixes that it only reads.
    #[serde(default)]
    pub read: Vec<String>,
    roles: Option<Vec<String>>,
}

/// The common name of a client certificate.
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub(crate) enum CommonName {
    /// None, which etcd's gateway requires.
    #[default]
    None,
    /// The name of the user, who logs in by it.
    Name,
}

/// Its certificate.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct Certificate {
    #[serde(default)]
    pub cn: CommonName,
    pub directory: PathBuf,
    pub owner: Option<String>,
    pub group: Option<String>,
    on_change: Option<Reaction>,
}

/// The format of the file.
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Format {
    #[default]
    Env,
    List,
    Json,
    Yaml,
    Patroni,
    VipManager,
    Haproxy,
    Confd,
    KubeApiserver,
    /// A text of the user's own.
    Template,
}

/// The file with the endpoints, the user and the paths of the certificate.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct Endpoints {
    #[serde(default)]
    pub format: Format,
    pub path: PathBuf,
    pub content: Option<String>,
    pub owner: Option<String>,
    pub group: Option<String>,
    pub mode: Option<Value>,
    on_change: Option<Reaction>,
}

impl Consumer {
    /// Its certificate on a host, from the authority of a member's one. `None` if it needs none.
    #[must_use]
    pub fn desired_certificate(
        &self,
        of_member: &desired::CertificateSettings,
        host: &str,
    ) -> Option<desired::CertificateSettings> {
        let [ca_file, cert_file, key_file] = self.certificate_files().filter(|_| self.state == State::Present)?;
        let (owner, group) = self.owner();
        Some(desired::CertificateSettings {
            common_name: self.common_name().into(),
            subject_alt_names: vec![host.to_owned()],
            files: Some(desired::CertificateFiles { ca_file, cert_file, key_file, owner, group }),
            ..of_member.for_client()
        })
    }

    /// Its unit.
    #[must_use]
    pub fn unit(&self) -> Option<&str> {
        self.unit.as_deref().or(self.preset.map(Into::into))
    }

    /// Whether it is Patroni, by its preset or its format.
    #[must_use]
    pub fn is_patroni(&self) -> bool {
        self.preset == Some(Preset::Patroni) || self.has_format(Format::Patroni)
    }

    /// What it does after a change of the endpoints, and after one of the certificate.
    #[must_use]
    pub fn reactions(&self) -> [Reaction; 2] {
        let [endpoints, certificate] = self.preset.map_or([Reaction::Nothing; 2], Preset::reactions);
        let of_file = self.endpoints.as_ref().and_then(|file| file.on_change);
        let of_certificate = self.certificate.as_ref().and_then(|certificate| certificate.on_change);
        [of_file.unwrap_or(endpoints), of_certificate.unwrap_or(certificate)]
    }

    /// The name of its user in etcd, unless that has a number.
    #[must_use]
    pub fn username(&self) -> String {
        self.password().map_or_else(|| self.name.clone(), |password| with_digest(&self.name, password.expose_secret()))
    }

    /// The roles of its user, in addition to its own. etcd lets only root compact, which the API server of Kubernetes does.
    #[must_use]
    pub fn roles(&self) -> Vec<String> {
        let given = self.user.as_ref().and_then(|user| user.roles.clone());
        given.unwrap_or_else(|| Vec::from_iter(self.is_kube_apiserver().then(|| "root".to_owned())))
    }

    /// The single keys that it reads and writes, in addition to its prefixes.
    #[must_use]
    pub fn keys(&self) -> &'static [&'static str] {
        if self.is_kube_apiserver() { &["compact_rev_key"] } else { &[] }
    }

    pub(crate) fn has_format(&self, format: Format) -> bool {
        self.endpoints.as_ref().is_some_and(|file| file.format == format)
    }

    /// The unit of its API server, if it is Kubernetes. One that is a static pod may have no preset.
    #[must_use]
    pub fn api_server_unit(&self) -> Option<&str> {
        if self.is_kube_apiserver() {
            return self.unit().or(Some(Preset::KubeApiserver.into()));
        }
        let mut prefixes = self.user.iter().flat_map(|user| &user.readwrite);
        prefixes.any(|prefix| prefix.trim_end_matches('/') == "/registry").then_some(Preset::KubeApiserver.into())
    }

    fn is_kube_apiserver(&self) -> bool {
        self.preset == Some(Preset::KubeApiserver) || self.has_format(Format::KubeApiserver)
    }

    /// Whether its user has a password.
    #[must_use]
    pub fn has_password(&self) -> bool {
        self.password().is_some()
    }

    pub(crate) fn password(&self) -> Option<&SecretString> {
        self.user.as_ref()?.password.as_ref()
    }

    /// Whether its user has no password.
    #[must_use]
    pub fn logs_in_by_certificate(&self) -> bool {
        self.user.as_ref().is_some_and(|user| user.password.is_none())
    }

    /// Whether it gets a certificate or a file with the endpoints.
    #[must_use]
    pub fn has_files(&self) -> bool {
        self.certificate.is_some() || self.endpoints.is_some()
    }

    /// The file with the endpoints.
    #[must_use]
    pub fn endpoints_file(&self) -> Option<&Path> {
        self.endpoints.as_ref().map(|file| file.path.as_path())
    }

    /// The directory of its certificate.
    #[must_use]
    pub fn certificate_directory(&self) -> Option<&Path> {
        self.certificate.as_ref().map(|certificate| certificate.directory.as_path())
    }

    /// What contradicts itself, as sentences.
    #[must_use]
    pub fn problems(&self) -> Vec<String> {
        let (is_present, kubernetes) = (self.state == State::Present, self.is_kube_apiserver());
        let (file, directory) = (self.endpoints.as_ref(), self.certificate_directory());

        let cannot_log_in = self.logs_in_by_certificate() && !self.has_common_name();
        let has_two_logins = self.has_password() && self.has_common_name();
        let lacks_certificate = self.has_format(Format::KubeApiserver) && is_present && self.certificate.is_none();
        let lacks_hosts = self.hosts.is_empty() && (self.unit().is_some() || self.check.is_some());
        let misplaces_content = file.is_some_and(|file| (file.format == Format::Template) != file.content.is_some());
        let is_with_members = directory.is_some_and(|directory| directory.starts_with("/etc/etcd"));

        let checks = [
            (self.name.is_empty() || self.name == "root", "its name must not be empty or root"),
            (cannot_log_in && !kubernetes, "its user needs a password, or a certificate with cn: name"),
            (
                kubernetes && is_present && (self.has_password() || cannot_log_in),
                "kube-apiserver cannot send a password: give it a user without one, and a certificate with cn: name",
            ),
            (lacks_certificate, "format: kube_apiserver needs a certificate"),
            (has_two_logins, "its user has a password, and a certificate with cn: name: remove one of them"),
            (lacks_hosts, "preset, unit and check need hosts"),
            (misplaces_content, "endpoints.content is for format: template, and required there"),
            (self.endpoints_file().is_some_and(Path::is_relative), "endpoints.path is not an absolute path"),
            (is_with_members, "certificate.directory is that of the members: choose another one"),
            (directory.is_some_and(Path::is_relative), "certificate.directory is not an absolute path"),
        ];
        checks.into_iter().filter(|(fails, _)| *fails).map(|(_, problem)| problem.to_owned()).collect()
    }

    fn has_common_name(&self) -> bool {
        self.certificate.as_ref().is_some_and(|certificate| certificate.cn == CommonName::Name)
    }

    /// The common name of its certificate; empty without one.
    pub(crate) fn common_name(&self) -> &str {
        if self.has_common_name() { &self.name } else { "" }
    }

    /// The paths of the authority, the certificate and its key.
    pub(crate) fn certificate_files(&self) -> Option<[PathBuf; 3]> {
        let directory = self.certificate_directory()?;
        Some(["ca.crt", "client.crt", "client.key"].map(|name| directory.join(name)))
    }

    /// The user and the group of its files, unless the file with the endpoints has its own.
    pub(crate) fn owner(&self) -> (String, String) {
        let certificate = self.certificate.as_ref();
        let user = certificate.and_then(|one| one.owner.clone());
        let group = certificate.and_then(|one| one.group.clone()).or_else(|| user.clone());
        // On the controller, this process is that of the user who runs Ansible.
        let default = |own_id: String| if self.hosts.is_empty() { own_id } else { "root".to_owned() };
        (user.unwrap_or(default(geteuid().to_string())), group.unwrap_or(default(getegid().to_string())))
    }
}
