//! The module's result and diffs.

use crate::Comparison;
use crate::apply::Backups;
use crate::content::Content;
use crate::desired::Desired;
use crate::disk::{Disk, Entry};
use crate::params::{Attributes, DesiredFile, NOT_YET};
use crate::removal::is_private_key;
use crate::steps::Step;
use etcd_config::file::{changed_keys, parse, restart_keys};
use etcd_errors::Masker;
use etcd_facts::{Diff, Object, Outcome};
use etcd_pki::PkiReport;
use serde::Serialize;
use serde_json::Value;
use std::path::Path;

/// What was written or removed.
#[derive(Debug, Default, Serialize)]
pub struct FilesReport {
    #[serde(skip_serializing_if = "Option::is_none")]
    config: Option<PathReport>,
    files: Vec<PathReport>,
    directories: Vec<PathReport>,
    /// What was done to the units, if the request names any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) actions: Option<Vec<String>>,
    /// The request for the host's certificate.
    #[serde(flatten)]
    pub(crate) certificate: Option<PkiReport>,
}

#[derive(Debug, Serialize)]
struct PathReport {
    path: String,
    changed: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    backup: Option<String>,
    /// Only for a configuration that is to exist.
    #[serde(flatten)]
    keys: Option<KeysReport>,
}

#[derive(Debug, Serialize)]
struct KeysReport {
    restart_keys: Vec<String>,
    changed_keys: Vec<String>,
    version: Option<String>,
    translated: Vec<String>,
}

/// The current configuration; empty if there is none, or it cannot be parsed.
fn present_config(disk: &Disk, path: &Path) -> Object {
    match disk.at(path) {
        Entry::File(_, content) => parse(&String::from_utf8_lossy(content.bytes())).unwrap_or_default(),
        _ => Object::new(),
    }
}

impl Comparison {
    /// The desired configuration and its file, if there is to be one.
    pub(crate) fn config(&self) -> Option<(&Desired, &DesiredFile)> {
        self.desired.as_ref().zip(self.wanted.config.as_ref())
    }

    /// The changed keys of the configuration, with their section.
    pub(crate) fn changed_keys(&self) -> Vec<String> {
        let Some((desired, file)) = self.config() else { return Vec::new() };
        changed_keys(&present_config(&self.disk, &file.path), &desired.config)
    }

    /// The changed keys that need a restart; empty if there was no configuration before.
    pub(crate) fn restart_keys(&self) -> Vec<String> {
        let existed = self.config().is_some_and(|(_, file)| matches!(self.disk.at(&file.path), Entry::File(..)));
        if existed { restart_keys(&self.changed_keys()) } else { Vec::new() }
    }

    /// What the steps change. In check mode, they are predicted.
    pub(crate) fn outcome(&self, backups: &Backups) -> Outcome<FilesReport> {
        let config = self.wanted.config.as_ref().map(|file| self.report(&file.path, backups));
        let above = self.steps.iter().filter_map(|step| match step {
            Step::CreateDirectory(path, None) => Some(path),
            _ => None,
        });
        let directories = above.chain(self.wanted.directories.iter().map(|directory| &directory.path));
        let report = FilesReport {
            config: config.map(|file| PathReport { keys: self.keys_report(), ..file }),
            files: self.wanted.files.iter().map(|file| self.report(&file.path, backups)).collect(),
            directories: directories.map(|path| self.report(path, backups)).collect(),
            ..FilesReport::default()
        };

        let secrets = self.secrets();
        let diff = self.steps.iter().map(|step| self.diff(step, &secrets)).collect();
        Outcome { diff, ..Outcome::of(!self.steps.is_empty(), report) }
    }

    fn report(&self, path: &Path, backups: &Backups) -> PathReport {
        PathReport {
            path: path.to_string_lossy().into(),
            changed: self.steps.iter().any(|step| step.path() == path),
            backup: backups.get(path).map(|backup| backup.to_string_lossy().into()),
            keys: None,
        }
    }

    fn keys_report(&self) -> Option<KeysReport> {
        let desired = self.desired.as_ref()?;
        let changed_keys = self.changed_keys();
        Some(KeysReport {
            restart_keys: restart_keys(&changed_keys),
            changed_keys,
            version: desired.version.map(|version| version.to_string()),
            translated: desired.translated.clone(),
        })
    }

    /// A warning that names the changed keys that need a restart.
    pub(crate) fn pending(&self) -> Option<String> {
        let (path, keys) = (self.wanted.config.as_ref()?.path.display(), self.restart_keys());
        (!keys.is_empty()).then(|| {
            format!("{path} changed, and a running member applies these keys only after a restart: {}", keys.join(", "))
        })
    }

    fn diff(&self, step: &Step, secrets: &Masker) -> Diff {
        let path = step.path();
        let (before, after) = match step {
            Step::RemoveLeftover(_) => ("a temporary file of an interrupted run\n".into(), String::new()),
            Step::CreateDirectory(_, None) => (String::new(), "directory\n".into()),
            Step::CreateDirectory(_, Some(attributes)) => (String::new(), format!("directory\n{}", lines(attributes))),
            Step::SetAttributes(_, attributes) => self.attributes(path, attributes),
            Step::WriteFile { content, attributes, .. } => self.content(path, content, attributes),
            Step::RemoveFile { .. } => (self.removed(path), String::new()),
            Step::RemoveDirectory(_) => ("directory\n".into(), String::new()),
        };
        Diff::of(path.to_string_lossy(), secrets.mask(&before), secrets.mask(&after))
    }

    /// Owner and permissions, if the path exists and they differ.
    fn attributes(&self, path: &Path, wanted: &Attributes) -> (String, String) {
        let present = match self.disk.at(path) {
            Entry::File(present, _) | Entry::Directory(present) => Some(present),
            _ => self.disk.others.values().find_map(|others| others.get(path)),
        };
        let differing = present.filter(|present| *present != wanted);
        differing.map(|present| (lines(present), lines(wanted))).unwrap_or_default()
    }

    fn content(&self, path: &Path, content: &Content, attributes: &Attributes) -> (String, String) {
        let (mut before, mut after) = self.attributes(path, attributes);
        let present = match self.disk.at(path) {
            Entry::File(_, present) => Some(present),
            _ => None,
        };
        // Binary files are not shown anyway, and the executable contains the first line of PEM keys.
        let secret = |content: &Content| {
            self.is_sensitive(path) || (is_private_key(content.bytes()) && !content.bytes().contains(&0))
        };
        if present.is_some_and(&secret) || secret(content) {
            before.push_str(present.map_or("", |_| "(the previous content, not shown because it is sensitive)\n"));
            after.push_str("(the new content, not shown because it is sensitive)\n");
        } else {
            before.push_str(&present.map(Content::shown).unwrap_or_default());
            after.push_str(&content.shown());
        }
        (before, after)
    }

    /// The content of a removed file. The task may not mark it as sensitive, so except for the configuration, it is
    /// shown only if every user on the host can read it.
    fn removed(&self, path: &Path) -> String {
        let Entry::File(Attributes { mode, .. }, content) = self.disk.at(path) else { return String::new() };
        let is_config = self.wanted.config.as_ref().is_some_and(|config| config.path == path);
        if self.is_sensitive(path) || is_private_key(content.bytes()) || !(is_config || mode & 0o004 != 0) {
            return "(not shown, because it may be sensitive)\n".into();
        }
        content.shown()
    }

    fn is_sensitive(&self, path: &Path) -> bool {
        self.wanted.files.iter().any(|file| file.path == path && file.sensitive)
    }

    /// The secrets that the configuration may contain.
    fn secrets(&self) -> Masker {
        let mut masker = Masker::default();
        let present = self.wanted.config.as_ref().map(|config| present_config(&self.disk, &config.path));
        for config in present.iter().chain(self.desired.as_ref().map(|desired| &desired.config)) {
            let auth = config.get("discovery-config").and_then(|discovery| discovery.get("client")?.get("auth"));
            for key in ["password", "token"] {
                masker.learn(auth.and_then(|auth| auth.get(key)).unwrap_or(&Value::Null));
            }
        }
        masker
    }
}

fn lines(attributes: &Attributes) -> String {
    let Attributes { uid, gid, mode } = attributes;
    format!("owner: {}\ngroup: {}\nmode: {mode:04o}\n", name("passwd", *uid), name("group", *gid))
}

/// The name of a user or group on this host, or its number.
fn name(database: &str, id: u32) -> String {
    if id == NOT_YET {
        return "(does not exist yet)".into();
    }
    let text = std::fs::read_to_string(format!("/etc/{database}")).unwrap_or_default();
    let line = text.lines().find(|line| line.split(':').nth(2) == Some(id.to_string().as_str()));
    line.and_then(|line| line.split(':').next()).map_or_else(|| id.to_string(), str::to_owned)
}
