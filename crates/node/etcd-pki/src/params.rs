//! The module's options, and their conversion to what each state needs.

use crate::certificate::Certificate;
use crate::claim::NameClaim;
use crate::decide::DesiredCertificate;
use crate::disk::Files;
use crate::failure::tls_failure;
use crate::issue::Subject;
use crate::names::Name;
use crate::report::TrustedCertificates;
use crate::{chain, defaults, names, peer, source_addresses};
use etcd_errors::Failure;
use etcd_facts::Context;
use etcd_facts::desired::{self, CertificateFiles, CertificateUsage};
use etcd_os::files::{not_yet, read_mode, resolve_owner};
use itertools::Itertools;
use serde::{Deserialize, Deserializer};
use serde_json::Value;
use std::collections::BTreeSet;
use std::net::IpAddr;
use std::path::{Path, PathBuf};

/// A century. Anything longer is a mistake.
const MOST_DAYS: i64 = 36_525;
/// The longest common name X.509 allows.
const LONGEST_NAME: usize = 64;

/// The option `state`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum PkiState {
    /// Create the CA.
    Authority,
    /// Create the signing request.
    Requested,
    /// Sign the request.
    Signed,
    /// Install the files.
    #[default]
    Present,
    /// Install the user's own files.
    Copied,
    /// Take the rotation of the CA one step further.
    Rotated,
}

/// The options, as the table describes them.
#[derive(Clone, Debug, Default, Deserialize)]
pub struct PkiRequest {
    pub(crate) state: PkiState,
    ca_dirs: Option<Vec<PathBuf>>,
    pub(crate) ca_dir: Option<PathBuf>,
    pub(crate) claims: Vec<NameClaim>,
    pub(crate) ca_common_name: String,
    pub(crate) ca_validity_days: i64,
    pub(crate) renew_ca: bool,
    common_name: Option<String>,
    subject_alt_names: Option<Vec<String>>,
    usage: CertificateUsage,
    peers: Vec<String>,
    source_addresses: Vec<String>,
    #[serde(default, deserialize_with = "given")]
    pub(crate) csr: Option<String>,
    #[serde(default, deserialize_with = "given")]
    pub(crate) ca_key: Option<String>,
    trusted: Vec<TrustedCertificates>,
    pub(crate) validity_days: i64,
    #[serde(default, deserialize_with = "given")]
    pub(crate) certificate: Option<String>,
    #[serde(default, deserialize_with = "given")]
    pub(crate) ca_certificate: Option<String>,
    key_file: PathBuf,
    cert_file: PathBuf,
    ca_file: PathBuf,
    owner: String,
    group: String,
    key_mode: Value,
    mode: Value,
    renew_before_days: i64,
    new_key: bool,
    pub(crate) server_only: bool,
    replace_foreign: bool,
    trust_beside: bool,
    create_directory: bool,
    #[serde(default, deserialize_with = "given")]
    pub(crate) sign_command: Option<String>,
    #[serde(default, deserialize_with = "given")]
    pub(crate) key: Option<String>,
    pub(crate) certificate_src: Option<PathBuf>,
    pub(crate) key_src: Option<PathBuf>,
    pub(crate) ca_src: Option<PathBuf>,
    pub(crate) link: bool,
}

impl From<desired::CertificateSettings> for PkiRequest {
    /// The parameters that request this certificate.
    fn from(desired: desired::CertificateSettings) -> Self {
        let files = desired.files.unwrap_or_else(|| CertificateFiles {
            ca_file: defaults::CA_FILE.into(),
            cert_file: defaults::CERT_FILE.into(),
            key_file: defaults::KEY_FILE.into(),
            owner: defaults::OWNER.into(),
            group: defaults::GROUP.into(),
        });
        Self {
            state: PkiState::Requested,
            ca_dir: Some(desired.ca_dir.into()),
            ca_common_name: defaults::CA_COMMON_NAME.into(),
            ca_validity_days: defaults::CA_VALIDITY_DAYS,
            ca_certificate: unless_blank(desired.ca_certificate),
            common_name: Some(desired.common_name),
            subject_alt_names: Some(desired.subject_alt_names),
            usage: desired.usage,
            peers: desired.peers.iter().map(ToString::to_string).collect(),
            validity_days: desired.validity_days,
            renew_before_days: desired.renew_before_days,
            replace_foreign: desired.replace_foreign,
            trust_beside: desired.trust_beside,
            create_directory: desired.create_directory,
            sign_command: desired.sign_command.and_then(unless_blank),
            key_file: files.key_file,
            cert_file: files.cert_file,
            ca_file: files.ca_file,
            owner: files.owner,
            group: files.group,
            key_mode: defaults::KEY_MODE.into(),
            mode: defaults::MODE.into(),
            ..Self::default()
        }
    }
}

impl PkiRequest {
    /// Reports all invalid options, before anything is changed.
    pub(crate) fn check(&self, context: &Context) -> Result<(), Failure> {
        let mut problems = Vec::new();
        for (name, days) in [("validity_days", self.validity_days), ("ca_validity_days", self.ca_validity_days)] {
            if !(1..=MOST_DAYS).contains(&days) {
                problems.push(format!("{name} must be from 1 to {MOST_DAYS}, got {days}"));
            }
        }
        // Other states do not use renew_before_days, and may have only one of the two options set.
        if self.state == PkiState::Requested && !(0..self.validity_days.max(1)).contains(&self.renew_before_days) {
            let (days, validity) = (self.renew_before_days, self.validity_days);
            problems
                .push(format!("renew_before_days must be from 0 to less than validity_days ({validity}), got {days}"));
        }
        for (name, value) in
            [("ca_common_name", Some(&self.ca_common_name)), ("common_name", self.common_name.as_ref())]
        {
            if value.is_some_and(|value| value.chars().count() > LONGEST_NAME) {
                problems.push(format!("{name} is longer than {LONGEST_NAME} characters"));
            }
        }
        if self.ca_common_name.is_empty() {
            problems.push("ca_common_name is empty".into());
        }
        match self.subject_alt_names.as_deref() {
            Some([]) => problems.push("subject_alt_names is empty, but clients check only these names".into()),
            Some(strings) => problems.extend(names::parse(strings).err()),
            None => {}
        }
        if self.usage == CertificateUsage::Client {
            let reserved = self.subject_alt_names.iter().flatten().filter(|name| peer::is_reserved(name));
            problems.extend(reserved.map(|name| {
                format!("a client cannot be named {name}, because names with {} identify members", peer::RESERVED)
            }));
            if !self.source_addresses.is_empty() {
                problems.push("a client has no source_addresses".into());
            }
        }
        problems.extend(mode("key_mode", &self.key_mode).err());
        problems.extend(mode("mode", &self.mode).err());
        if self.state == PkiState::Present && self.ca_certificate.is_none() && !context.check_mode {
            problems.push("ca_certificate is required when state is present".into());
        }
        if problems.is_empty() {
            return Ok(());
        }
        Err(Failure::invalid_option(format!("invalid options of etcd_cert: {}", problems.join("; "))))
    }

    /// The directories of the CAs, each once.
    pub(crate) fn ca_dirs(&self) -> impl Iterator<Item = &Path> {
        self.ca_dirs.iter().flatten().map(PathBuf::as_path).unique()
    }

    /// Additional certificates to trust with the new CA in this directory, in PEM format.
    pub(crate) fn trusted(&self, dir: &Path) -> impl Iterator<Item = &str> {
        self.trusted.iter().filter(move |one| one.ca_dir == dir).map(|one| one.certificates.as_str())
    }

    /// The addresses of the other members.
    pub(crate) fn peers(&self) -> Result<Vec<IpAddr>, Failure> {
        addresses("peers", &self.peers)
    }

    /// The subject with the addresses that the host has added. It cannot add host names.
    pub(crate) fn subject_to_sign(&self) -> Result<Subject, Failure> {
        let mut subject = self.subject()?;
        subject.names.extend(addresses("source_addresses", &self.source_addresses)?.into_iter().map(Name::Ip));
        Ok(subject)
    }

    /// The desired state of this host, including the addresses from which it connects to other members. Also returns a
    /// warning about those addresses that its CA cannot certify.
    pub(crate) fn with_sources(&self) -> Result<(DesiredCertificate, Subject, Option<String>), Failure> {
        let (mut wanted, mut subject) = (self.wanted()?, self.subject()?);
        let sources = source_addresses::towards(&self.peers()?);
        let authorities = wanted.authorities.as_deref().unwrap_or_default();
        let (named, unnamed): (BTreeSet<Name>, BTreeSet<Name>) =
            sources.into_iter().map(Name::Ip).partition(|name| chain::excludes(authorities, name).is_none());
        subject.names.extend(named);
        wanted.names = wanted.names.map(|_| subject.names.clone());
        let unnamed = unnamed.difference(&subject.names).join(", ");
        let warning = (!unnamed.is_empty()).then(|| {
            format!("this host connects to other members from {unnamed}, which its CA cannot certify: they will reject the connection")
        });
        Ok((wanted, subject, warning))
    }

    pub(crate) fn subject(&self) -> Result<Subject, Failure> {
        let strings = self.subject_alt_names.as_deref().unwrap_or_default();
        let names = names::parse(strings).map_err(Failure::invalid_option)?;
        Ok(Subject { common_name: self.common_name.clone().unwrap_or_default(), names, usage: self.usage })
    }

    pub(crate) fn wanted(&self) -> Result<DesiredCertificate, Failure> {
        let strings = self.subject_alt_names.as_deref();
        let unusable = |problem: String| tls_failure(format!("cannot use ca_certificate: {problem}"));
        let authorities =
            self.ca_certificate.as_deref().map(Certificate::all_from_pem).transpose().map_err(unusable)?;
        if let Some((one, why)) = authorities.iter().flatten().find_map(|one| Some((one, one.limits.forbids?))) {
            return Err(unusable(format!("{} is not the certificate of a CA: {why}", one.describe())));
        }
        Ok(DesiredCertificate {
            common_name: self.common_name.clone(),
            names: strings.map(names::parse).transpose().map_err(Failure::invalid_option)?,
            usage: self.usage,
            authorities,
            renew_before_days: self.renew_before_days,
            new_key: self.new_key,
            replace_foreign: self.replace_foreign,
            trust_beside: self.trust_beside,
            keeps_addresses: !self.peers.is_empty(),
        })
    }

    /// The files on the host. In check mode, with a warning if the user or group does not exist yet.
    pub(crate) fn files(&self, context: &Context) -> Result<(Files, Option<String>), Failure> {
        let (owner, missing) = match resolve_owner(&self.owner, &self.group) {
            Ok(owner) => (Some(owner), None),
            Err(_) if context.check_mode => (None, Some(not_yet(&self.owner, &self.group))),
            Err(problem) => return Err(Failure::io("set the owner of the certificate files", problem)),
        };
        let files = Files {
            key: self.key_file.clone(),
            certificate: self.cert_file.clone(),
            authority: self.ca_file.clone(),
            owner,
            key_mode: mode("key_mode", &self.key_mode).map_err(Failure::invalid_option)?,
            mode: mode("mode", &self.mode).map_err(Failure::invalid_option)?,
            create_directory: self.create_directory,
        };
        Ok((files, missing.map(|missing| format!("cannot check the owner of the certificate files: {missing}"))))
    }
}

/// Treats an empty string as unset: ansible-core before 2.19 passes a template's null that way.
fn given<'de, D: Deserializer<'de>>(value: D) -> Result<Option<String>, D::Error> {
    Ok(Option::<String>::deserialize(value)?.and_then(unless_blank))
}

fn unless_blank(text: String) -> Option<String> {
    Some(text).filter(|text| !text.trim().is_empty())
}

fn addresses(option: &str, texts: &[String]) -> Result<Vec<IpAddr>, Failure> {
    let problem = |text: &str| Failure::invalid_option(format!("\"{text}\" in {option} is not an IP address"));
    texts.iter().map(|text| text.parse().map_err(|_| problem(text))).collect()
}

fn mode(name: &str, value: &Value) -> Result<u32, String> {
    read_mode(value).map_err(|problem| format!("{name} {problem}"))
}
