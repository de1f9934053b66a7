//! Where a store is, whatever its kind.

use crate::kind::StoreKind;
use crate::kinds::kind_of;
use crate::options::Options;
use etcd_errors::Failure;
use etcd_os::mounts;
use itertools::Itertools;
use std::fmt::Display;
use std::path::{Component, Path};

/// The types of file systems whose files are on other hosts.
const NETWORK_FILE_SYSTEMS: &str =
    "autofs nfs nfs4 cifs smb3 ceph lustre fuse.ceph-fuse fuse.glusterfs fuse.sshfs fuse.s3fs fuse.rclone fuse.gcsfuse";

/// The address of a store, and how to reach it.
#[derive(Clone, Debug, Default, PartialEq, Eq, derive_more::Display)]
#[display("{address}")]
pub struct StorePlace {
    /// In the form that its kind has given it.
    pub(crate) address: String,
    /// The options of its kind.
    pub(crate) options: Options,
    /// Whether a directory need not be a mount point.
    pub(crate) anywhere: bool,
    /// Whether keys without a `path` are meant for other destinations.
    pub(crate) needs_own_login: bool,
}

impl StorePlace {
    /// A directory that need not be a mount point.
    pub fn local(path: impl AsRef<Path>) -> Self {
        let absolute = std::env::current_dir().unwrap_or_else(|_| "/".into()).join(path);
        Self { address: absolute.display().to_string(), anywhere: true, ..Self::default() }
    }

    pub(crate) fn kind(&self) -> &'static StoreKind {
        kind_of(&self.address)
    }

    /// The failure for settings or keys with which it cannot be opened.
    pub(crate) fn unusable(&self, problem: impl Display) -> Failure {
        Failure::invalid_option(format!("cannot use {self}: {problem}"))
    }

    /// Whether it is in an object store. Then the controller reaches it too, and otherwise only the members do.
    #[must_use]
    pub fn is_bucket(&self) -> bool {
        self.kind().is_bucket()
    }

    /// The parts of `SCHEME://BUCKET/PREFIX`. The prefix has no slash at either end, and may be empty.
    pub(crate) fn bucket_and_prefix(&self) -> (&str, String) {
        let mut parts = self.address.split('/').filter(|part| !part.is_empty());
        (parts.nth(1).unwrap_or_default(), parts.join("/"))
    }

    /// Checks `SCHEME://BUCKET/PREFIX` as a user has written it, and returns it in one form. `None` if it names no bucket.
    pub(crate) fn bucket_address(&self) -> Result<Option<String>, String> {
        let (scheme, path) = self.address.split_once("://").unwrap_or_default();
        if let Some(letter) = path.chars().find(|letter| !letter.is_ascii_alphanumeric() && !"._-=/".contains(*letter))
        {
            return Err(format!(
                "bucket or prefix has {letter:?}; use only letters and digits of ASCII, and . _ - = /"
            ));
        }

        let parts = path.split('/').filter(|part| !part.is_empty()).collect_vec();
        Ok((!parts.is_empty() && !parts.contains(&".")).then(|| format!("{scheme}://{}", parts.join("/"))))
    }

    /// Its path, if it is on the member's own host.
    #[must_use]
    pub fn directory(&self) -> Option<&Path> {
        Some(Path::new(&self.address)).filter(|path| path.is_absolute())
    }

    /// Whether what is written to it leaves this host.
    #[must_use]
    pub fn is_off_host(&self) -> bool {
        let is_network = |kind: String| NETWORK_FILE_SYSTEMS.split(' ').any(|known| known == kind);
        let Some(directory) = self.directory() else { return true };
        mounts::listed_kind(directory).is_ok_and(is_network) || mounts::kind(directory).is_ok_and(is_network)
    }

    /// Whether the path or address of a copy is directly in it.
    #[must_use]
    pub fn has(&self, copy: &str) -> bool {
        copy.rsplit_once('/').is_some_and(|(parent, _)| Path::new(parent) == Path::new(&self.address))
    }

    /// A subdirectory of it, or itself.
    pub(crate) fn below(&self, name: Option<&str>) -> Self {
        let below = name.map(|name| Path::new(&self.address).join(name).display().to_string());
        Self { address: below.unwrap_or_else(|| self.address.clone()), ..self.clone() }
    }

    /// Checks the options that all kinds of buckets have, and returns the endpoint.
    pub(crate) fn endpoint(&self) -> Result<Option<String>, String> {
        self.options.flag("instance_credentials")?;
        self.options.certificates("ca")?;
        self.options.url("proxy")?;
        self.options.url("endpoint")
    }

    /// What the keys of all its objects begin with.
    pub(crate) fn key_start(&self) -> String {
        let prefix = self.bucket_and_prefix().1;
        if prefix.is_empty() { prefix } else { prefix + "/" }
    }

    /// Whether to ask the machine for keys, unless some are given.
    #[must_use]
    pub fn has_instance_credentials(&self) -> bool {
        self.options.flag("instance_credentials") == Ok(Some(true))
    }

    /// Whether an item of `etcd_backup_credentials` can be meant for it.
    #[must_use]
    pub fn takes_login(&self) -> bool {
        self.kind().logins().next().is_some()
    }

    /// Whether it works only with an item of `etcd_backup_credentials`.
    #[must_use]
    pub fn needs_login(&self) -> bool {
        self.takes_login() && !self.has_instance_credentials()
    }

    /// Whether the store itself can be told to encrypt its objects.
    #[must_use]
    pub fn can_encrypt(&self) -> bool {
        self.kind().options.contains(&"server_side_encryption")
    }

    /// Whether its path has `..`.
    pub(crate) fn leads_upwards(&self) -> bool {
        Path::new(&self.address).components().any(|part| part == Component::ParentDir)
    }
}
