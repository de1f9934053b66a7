//! Keeps the controller's directories of secrets and snapshots out of git, before a run writes to them.

use crate::identity::Inventory;
use crate::places::Files;
use crate::root_password;
use crate::schema::VariableSchema;
use crate::secrets::Secrets;
use etcd_access::consumers::State;
use etcd_errors::{Playbook, quoted};
use etcd_facts::{Monitor, Steps};
use etcd_os::files;
use etcd_pki::git;
use etcd_variables::{full_path, readers, text};
use itertools::Itertools;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

/// Fetched snapshots, and those that are still arriving.
const SNAPSHOTS: [&str; 2] = ["/*.db", "/.*.part"];
const DIAGNOSES: [&str; 1] = ["/*Z.tar.gz"];

/// A directory with secrets or snapshots.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(crate) struct PrivateDirectory {
    path: PathBuf,
    /// Our files in it. `None` if it holds no others.
    patterns: Option<Vec<String>>,
    /// The mode with which it is created, if this run writes to it.
    creates: Option<u32>,
}

/// What a run may write on the controller.
pub(crate) struct Controller<'a> {
    pub(crate) inventory: &'a Inventory,
    pub(crate) secrets: &'a Secrets,
    pub(crate) schema: VariableSchema,
    pub(crate) files: &'a Files,
    pub(crate) monitors: &'a [Monitor],
    pub(crate) run_tags: &'a [String],
    pub(crate) steps: Steps,
}

impl Controller<'_> {
    /// Writes the rules, and returns warnings. A project that this user cannot change gets nothing new from this run either.
    pub(crate) fn keep_out_of_git(&self) -> Vec<String> {
        let directories = self.of_authorities().chain(self.of_fetched_files()).chain(self.of_monitors());
        let mut warnings = Vec::new();
        for directory in directories.chain(self.of_applications()).unique() {
            if let Err(error) = directory.ignore()
                && !matches!(error.kind(), ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem)
            {
                warnings.push(format!("cannot keep {} out of git: {error}", directory.path.display()));
            }
        }
        warnings.extend(self.committed_keys());
        warnings
    }

    fn pki_dirs(&self) -> impl Iterator<Item = PathBuf> {
        self.inventory.hosts.values().map(|variables| self.inventory.authorities.pki_dir(Some(variables))).unique()
    }

    /// No rule helps for a key that git has already.
    fn committed_keys(&self) -> impl Iterator<Item = String> {
        self.pki_dirs().map(|dir| dir.join("ca")).filter(|dir| git::has_plain_key(&dir.join("ca.key"))).map(|dir| {
            format!(
                "git has the unencrypted key of the CA in {}, so everybody with the repository can join its clusters: run git -C {} \
                 rm --cached ca.key, commit, and replace the CA: {}",
                dir.display(),
                quoted(&dir.to_string_lossy()),
                Playbook::Etcd.run().tag("etcd_ca_rotate")
            )
        })
    }

    /// The modules that create these directories write the rules too.
    fn of_authorities(&self) -> impl Iterator<Item = PrivateDirectory> {
        let paths = self.pki_dirs().flat_map(|dir| [dir.join("ca"), dir.join(root_password::DIRECTORY)]);
        paths.map(|path| PrivateDirectory { path, patterns: None, creates: None })
    }

    fn of_fetched_files(&self) -> impl Iterator<Item = PrivateDirectory> {
        let snapshots = self.chosen_by("etcd_fetch_dir", &self.files.backups, &SNAPSHOTS);
        snapshots.chain(self.chosen_by("etcd_diagnose_dir", &self.files.diagnoses, &DIAGNOSES))
    }

    /// The directory that a variable names on each host. Unlike the default, it may be the user's project itself.
    fn chosen_by(&self, variable: &str, default: &Path, patterns: &[&str]) -> impl Iterator<Item = PrivateDirectory> {
        let is_written =
            readers::of(variable).iter().any(|reader| reader.includes(&self.inventory.role, self.run_tags));
        self.inventory.hosts.values().map(move |variables| {
            let named = text(&self.inventory.play, variable).or_else(|| text(variables, variable));
            let named = named.map(|named| full_path(&named).unwrap_or_else(|| named.into()));
            PrivateDirectory {
                patterns: named.is_some().then(|| patterns.iter().map(ToString::to_string).collect()),
                creates: is_written.then_some(0o700),
                path: named.unwrap_or_else(|| default.to_owned()),
            }
        })
    }

    fn of_monitors(&self) -> impl Iterator<Item = PrivateDirectory> {
        let creates = (self.inventory.configures || self.inventory.role == crate::monitoring::ROLE).then_some(0o777);
        let here = self.monitors.iter().filter_map(|monitor| full_path(&monitor.dir));
        here.map(move |dir| PrivateDirectory { path: dir.join("certificates"), patterns: None, creates })
    }

    /// Applications without hosts have their key, and the file with their password, on the controller.
    fn of_applications(&self) -> impl Iterator<Item = PrivateDirectory> {
        let lists = self.inventory.hosts.keys().filter_map(|host| self.secrets.value(host, crate::consumers::VARIABLE));
        let items = lists.dedup().filter_map(serde_json::Value::as_array).flatten();
        let consumers = items.filter_map(|item| (self.schema.read_consumer)(item).ok());
        let here = consumers.filter(|consumer| consumer.hosts.is_empty() && consumer.state == State::Present);

        let creates = (self.inventory.role == "etcd" && self.steps.consumers).then_some(0o777);
        here.flat_map(move |consumer| {
            let keys = consumer.certificate_directory().into_iter();
            let keys = keys.flat_map(|dir| [dir.join("client.key"), dir.join(".client.key.quorum-new")]);
            let login = consumer.endpoints_file().filter(|_| consumer.user.is_some()).map(Path::to_owned);
            Vec::from_iter(keys.chain(login).map(|file| PrivateDirectory {
                path: files::parent(&file).to_owned(),
                patterns: Some(Vec::from_iter(file.file_name().map(git::pattern))),
                creates,
            }))
        })
    }
}

impl PrivateDirectory {
    fn ignore(&self) -> io::Result<()> {
        if let Some(mode) = self.creates {
            files::create_directories(&self.path, mode)?;
        }
        match &self.patterns {
            _ if !self.path.is_dir() => Ok(()),
            None => git::ignore_directory(&self.path),
            Some(patterns) => git::ignore_matching(&self.path, patterns),
        }
    }
}
