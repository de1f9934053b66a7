//! Which source is meant, and which of its moments.

use super::{BucketFlags, Moment, OtherClusterFlags};
use crate::origin::{self, Opened};
use crate::run::Run;
use clap::Args;
use etcd_catalog::recording::RestorePoint;
use etcd_database::kubernetes::encryption::{keys_of, needs_kms};
use etcd_errors::Failure;
use etcd_facts::KeySelection;
use etcd_facts::encryption::EncryptionKey;
use etcd_os::files::unread;
use etcd_sources::KeyScope;
use etcd_variables::VariableUnit;
use std::path::{Path, PathBuf};

#[derive(Clone, Debug, Args)]
#[command(next_help_heading = "Source")]
pub(crate) struct SourceFlags {
    #[arg(long, value_name = "SOURCE", help = format!(
        "Instead of the running cluster: a snapshot (plain, gz, zst, age, the zip of k3s, the archive of k0s), a data directory, a \
         directory of backups, also of another tool, {}, keys as JSON, or https://HOST:2379 of another cluster", BucketFlags::notations()
    ))]
    pub(crate) from: Option<String>,
    /// The private keys of age, for encrypted backups
    #[arg(short, long, value_name = "FILE")]
    pub(crate) identity: Option<PathBuf>,
    /// The EncryptionConfiguration of the API server, to read values that Kubernetes has encrypted, such as Secrets
    #[arg(long, value_name = "FILE", alias = "encryption-provider-config")]
    encryption_config: Option<PathBuf>,
    /// Which cluster, if the backups have several names
    #[arg(long, value_name = "NAME")]
    pub(crate) cluster: Option<String>,
    /// Which history, if several clusters had that name. The command backups shows them
    #[arg(long, value_name = "ID")]
    pub(crate) cluster_id: Option<String>,
    /// Which timeline of a recording
    #[arg(long, value_name = "ID")]
    pub(crate) timeline: Option<String>,
    /// Unpacking stops at this size
    #[arg(long, value_name = "SIZE", default_value = "16GiB", value_parser = size)]
    pub(crate) max_size: u64,
    #[command(flatten)]
    pub(crate) bucket: BucketFlags,
    #[command(flatten)]
    pub(crate) other_cluster: OtherClusterFlags,
}

#[derive(Clone, Debug, Args)]
#[command(next_help_heading = "Source")]
pub(crate) struct StateFlags {
    /// An earlier moment: a revision, a time such as 2026-01-02T09:00:05 (UTC, unless it has an offset), or an age such as 90m. Times need
    /// backups or a recording
    #[arg(long, value_name = "MOMENT")]
    at: Option<Moment>,
    #[command(flatten)]
    pub(crate) source: SourceFlags,
}

impl StateFlags {
    /// Opens the source at its moment.
    fn open<'a>(&self, run: &'a Run) -> Result<Opened<'a>, Failure> {
        origin::open(run, &self.source, self.target())
    }

    /// Opens the source for a valid selection, and returns that with the full name of its resource.
    pub(crate) fn open_for<'a>(
        &self,
        run: &'a Run,
        selection: KeySelection,
    ) -> Result<(Opened<'a>, KeySelection), Failure> {
        KeyScope::new(&selection)?;
        let mut opened = self.open(run)?;
        let selection = opened.resolve(selection, &self.source)?;
        Ok((opened, selection))
    }

    pub(crate) fn has_moment(&self) -> bool {
        self.at.is_some()
    }

    pub(crate) fn target(&self) -> RestorePoint {
        self.at.as_ref().map_or(RestorePoint::Latest, |moment| moment.target)
    }
}

/// A source, a moment of the usual source, or `SOURCE@MOMENT`. An empty source is the running cluster.
#[derive(Clone, Debug)]
pub(crate) struct Side {
    pub(crate) from: Option<String>,
    pub(crate) target: RestorePoint,
}

impl From<&str> for Side {
    fn from(text: &str) -> Self {
        let moment = |text: &str| text.parse::<Moment>().ok().map(|moment| moment.target);
        let both = text
            .rsplit_once('@')
            .and_then(|(from, at)| Some((from, moment(at)?)))
            .filter(|_| !Path::new(text).exists());
        match (moment(text), both) {
            (Some(target), _) => Self { from: None, target },
            (None, Some((from, target))) => Self { from: Some(from.to_owned()), target },
            (None, None) => Self { from: Some(text.to_owned()), target: RestorePoint::Latest },
        }
    }
}

impl SourceFlags {
    /// The keys of `--encryption-config`.
    pub(crate) fn encryption(&self) -> Result<Vec<EncryptionKey>, Failure> {
        let Some(path) = &self.encryption_config else { return Ok(Vec::new()) };
        let content = std::fs::read(path).map_err(|error| unread(path, error))?;
        let configuration = etcd_config::file::parse(&encoding_rs::UTF_8.decode(&content).0);
        configuration.map_err(|error| error.to_string()).and_then(|configuration| keys_of(&configuration)).map_err(
            |problem| {
                Failure::invalid_option(format!(
                    "cannot use {}: {problem}; name the file of the API server's --encryption-provider-config",
                    path.display()
                ))
            },
        )
    }

    /// What it takes to read a value that is still encrypted.
    pub(crate) fn decryption_advice(&self, value: &[u8]) -> &'static str {
        match self.encryption_config {
            _ if needs_kms(value) => {
                "only an API server with the KMS plugin can decrypt that: put it back, and read it with kubectl"
            }
            None => "add --encryption-config with the file of the API server's --encryption-provider-config",
            Some(_) => "no key of --encryption-config fits: name the file as it was when the value was written",
        }
    }

    /// These flags with the source that an argument names, if there is one.
    pub(crate) fn or_from(&self, argument: Option<&str>) -> Self {
        if argument == Some("") {
            return Self { from: None, cluster_id: None, timeline: None, ..self.clone() };
        }
        Self { from: argument.map(str::to_owned).or_else(|| self.from.clone()), ..self.clone() }
    }
}

fn size(text: &str) -> Result<u64, &'static str> {
    text.parse().ok().or_else(|| VariableUnit::Bytes.count(text)).ok_or("write it as 500MB or 20GB")
}
