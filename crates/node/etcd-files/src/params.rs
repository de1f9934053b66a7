//! The module's options, and their conversion to the desired state.

use crate::content::Content;
use crate::templates;
use etcd_config::file;
use etcd_errors::Playbook;
use etcd_facts::desired::CertificateSettings;
use etcd_facts::{Directory, File, Object, Policy, State};
use etcd_host::mark;
use etcd_os::files::{not_yet, read_mode, resolve_owner};
use secrecy::{ExposeSecret, SecretString};
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::{Component, Path, PathBuf};

/// The ID for a user or group that does not exist yet, which only check mode accepts. No real one has it.
pub(crate) const NOT_YET: u32 = u32::MAX;

const TOKEN: &str = "initial-cluster-token";
/// What stands for the path of the etcd executable in the content of a file.
const BINARY: &str = "@etcd_binary@";
/// What stands for the password of etcd's user root.
const PASSWORD: &str = "@root_password@";

/// Files, directories and timers that are written together.
#[derive(Debug, Default, Deserialize)]
#[expect(missing_docs, reason = "the options of etcd_conf document the fields")]
pub struct FilesRequest {
    #[serde(default)]
    pub directories: Vec<Directory>,
    pub config_file: PathBuf,
    pub config: Option<Object>,
    pub config_state: Option<State>,
    pub merge: bool,
    pub owner: String,
    pub group: String,
    pub mode: Value,
    #[serde(default)]
    pub files: Vec<File>,
    pub units: Vec<String>,
    /// The schedules of timers, by the variable that sets them.
    #[serde(default)]
    pub schedules: BTreeMap<String, String>,
    pub version: Option<String>,
    pub etcd_binary: String,
    pub root_password: Option<SecretString>,
    pub translate: bool,
    pub backup: bool,
    pub foreign_files: Policy,
    pub reserved: Vec<PathBuf>,
    pub restarts_follow: bool,
    pub certificate: Option<CertificateSettings>,
}

fn is_skipped(file: &File) -> bool {
    let lacks_directory = file.needs_directory && !file.path.parent().is_some_and(Path::is_dir);
    lacks_directory || file.create == Some(false) && !exists(file)
}

/// Settings that others have put where a job has its own do not count for an update.
fn exists(file: &File) -> bool {
    let updates_job = file.update.is_some() && mark::part(&file.path).is_some();
    if updates_job { mark::is_ours(&file.path) } else { file.path.exists() }
}

/// The desired files and directories.
#[derive(Clone, Debug, Default)]
pub(crate) struct DesiredPaths {
    pub(crate) directories: Vec<DesiredDirectory>,
    pub(crate) files: Vec<DesiredFile>,
    /// The configuration file.
    pub(crate) config: Option<DesiredFile>,
}

impl DesiredPaths {
    /// The files in the order in which they are written: the configuration last.
    pub(crate) fn all_files(&self) -> impl Iterator<Item = &DesiredFile> {
        self.files.iter().chain(&self.config)
    }
}

#[derive(Clone, Debug)]
pub(crate) struct DesiredDirectory {
    pub(crate) path: PathBuf,
    /// None if it is to be absent.
    pub(crate) attributes: Option<Attributes>,
    /// Whether everything in it should have the same owner.
    pub(crate) recurse: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct DesiredFile {
    pub(crate) path: PathBuf,
    /// None if it is to be absent.
    pub(crate) present: Option<Present>,
    pub(crate) sensitive: bool,
    pub(crate) backup: bool,
}

/// The desired content and attributes of a file.
#[derive(Clone, Debug)]
pub(crate) struct Present {
    pub(crate) content: Content,
    pub(crate) attributes: Attributes,
}

/// Owner and permissions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Attributes {
    pub(crate) uid: u32,
    pub(crate) gid: u32,
    pub(crate) mode: u32,
}

/// All problems that were found.
#[derive(Debug, Default)]
pub(crate) struct Findings {
    /// Problems of the options.
    pub(crate) problems: Vec<String>,
    /// The keys among them that the user sets in `etcd_config_extra`.
    pub(crate) extra_keys: Vec<String>,
    /// Problems of the host, such as missing users or directories.
    pub(crate) host: Vec<String>,
    /// Problems that do not stop the run.
    pub(crate) warnings: Vec<String>,
}

impl FilesRequest {
    /// Sets an `initial-cluster-token` without a value to that of the existing configuration.
    pub(crate) fn keep_token(&mut self) {
        // Up to ansible-core 2.18, a template cannot return null.
        let unset = |token: &&mut Value| token.is_null() || token.as_str() == Some("");
        let Some(token) = self.config.as_mut().and_then(|config| config.get_mut(TOKEN)).filter(unset) else { return };
        // Without a readable file, the whole configuration is new.
        let present = std::fs::read_to_string(&self.config_file).ok().and_then(|text| file::parse(&text).ok());
        *token = present.and_then(|mut present| present.shift_remove(TOKEN)).unwrap_or_default();
    }

    /// The path of the etcd executable for units. If it is not installed yet, that of Debian's package.
    fn binary(&self) -> String {
        let found = etcd_host::executable::etcd(&self.etcd_binary).map(|path| path.display().to_string());
        found.unwrap_or_else(|| Path::new("/usr/bin").join(&self.etcd_binary).display().to_string())
    }

    /// The desired state. `config_text` is the content of the configuration file, if it is to be present.
    pub(crate) fn wanted(
        &self,
        config_text: Option<String>,
        check_mode: bool,
        findings: &mut Findings,
    ) -> DesiredPaths {
        let mut read = Reader { check_mode, findings, seen: Vec::new() };
        let mut wanted = DesiredPaths::default();
        for item in &self.directories {
            let existing = item.path.metadata().ok().filter(|_| item.preserve).map(|found| Attributes::of(&found));
            let attributes = (item.state == State::Present)
                .then(|| existing.unwrap_or_else(|| read.attributes(&item.path, &item.owner, &item.group, &item.mode)));
            let path = read.path(&item.path);
            wanted.directories.extend(path.map(|path| DesiredDirectory { path, attributes, recurse: item.recurse }));
        }
        for item in self.files.iter().filter(|item| !is_skipped(item)) {
            let present = (item.state == State::Present).then(|| {
                let [owner, group] = [&item.owner, &item.group].map(|name| name.as_deref().unwrap_or("root"));
                let attributes =
                    read.attributes(&item.path, owner, group, item.mode.as_ref().unwrap_or(&"0644".into()));
                Present { content: read.content(item, self), attributes }
            });
            let (sensitive, backup) = (item.sensitive, self.backup && !item.sensitive);
            let file = read.path(&item.path).map(|path| DesiredFile { path, present, sensitive, backup });
            wanted.files.extend(file);
        }
        let absent = self.config_state == Some(State::Absent);
        if absent && self.config.is_some() {
            read.problem("config and config_state: absent are mutually exclusive".into());
        }
        if absent || config_text.is_some() {
            let present = config_text.map(|text| {
                let attributes = read.attributes(&self.config_file, &self.owner, &self.group, &self.mode);
                Present { content: text.into_bytes().into(), attributes }
            });
            let path = read.path(&self.config_file);
            wanted.config = path.map(|path| DesiredFile { path, present, sensitive: false, backup: self.backup });
        }
        wanted
    }
}

struct Reader<'a> {
    check_mode: bool,
    findings: &'a mut Findings,
    seen: Vec<PathBuf>,
}

impl Reader<'_> {
    /// The normalized path, unless it is relative or listed twice.
    fn path(&mut self, given: &Path) -> Option<PathBuf> {
        let path: PathBuf = given.components().collect();
        if !path.is_absolute() || path.components().any(|part| part == Component::ParentDir) || path.parent().is_none()
        {
            self.problem(format!("{} must be an absolute path without ..", given.display()));
            return None;
        }
        if self.seen.contains(&path) {
            self.problem(format!("{} is listed twice", path.display()));
            return None;
        }
        self.seen.push(path.clone());
        Some(path)
    }

    fn content(&mut self, file: &File, params: &FilesRequest) -> Content {
        if let Some(values) = &file.update {
            return self.updated(file, values).into();
        }
        if let Some(name) = &file.template {
            if file.content.is_some() || file.executable {
                self.problem(format!("{}: template excludes content and executable", file.path.display()));
            }
            let rendered = templates::render(name, &file.template_values);
            return rendered.map_err(|problem| self.problem(problem)).unwrap_or_default().into_bytes().into();
        }
        match (&file.content, file.executable) {
            (None, true) => return Content::Executable,
            (Some(_), true) => {
                self.problem(format!("{}: content and executable are mutually exclusive", file.path.display()));
            }
            (None, false) => self.problem(format!("{} requires content, or state: absent", file.path.display())),
            (Some(_), false) => {}
        }
        let content = file.content.clone().unwrap_or_default();
        let content = if content.contains(BINARY) { content.replace(BINARY, &params.binary()) } else { content };
        if !content.contains(PASSWORD) {
            return content.into_bytes().into();
        }
        let Some(password) = &params.root_password else {
            self.problem(format!("{} needs root_password", file.path.display()));
            return Vec::new().into();
        };
        content.replace(PASSWORD, password.expose_secret()).into_bytes().into()
    }

    /// A file that cannot be updated stays as it is, because a damaged file of a timer must not stop work on the member.
    fn updated(&mut self, file: &File, values: &Object) -> Vec<u8> {
        let path = file.path.display();
        let present = file.content.clone().map_or_else(|| std::fs::read(&file.path), |text| Ok(text.into_bytes()));
        let present = present.unwrap_or_else(|error| {
            self.findings.host.push(format!("{path} cannot be updated: {error}"));
            b"{}".into()
        });
        with_values(&String::from_utf8_lossy(&present), values).map(String::into_bytes).unwrap_or_else(|error| {
            let next = format!("{} repairs it, or says what it needs", Playbook::Etcd.run().tag("etcd_jobs"));
            let warning = format!("{path} is not updated, because it is no JSON object ({error}): {next}");
            self.findings.warnings.push(warning);
            present
        })
    }

    fn attributes(&mut self, path: &Path, owner: &str, group: &str, mode: &Value) -> Attributes {
        let mode = read_mode(mode).unwrap_or_else(|error| {
            self.problem(format!("{}: mode {error}", path.display()));
            0
        });
        let (uid, gid) = resolve_owner(owner, group).unwrap_or_else(|error| {
            let error = if self.check_mode { not_yet(owner, group) } else { error };
            let list = if self.check_mode { &mut self.findings.warnings } else { &mut self.findings.host };
            // Several files often have the same missing user.
            if !list.contains(&error) {
                list.push(error);
            }
            (NOT_YET, NOT_YET)
        });
        Attributes { uid, gid, mode }
    }

    fn problem(&mut self, message: String) {
        self.findings.problems.push(message);
    }
}

/// A JSON object with these values for the keys that it has. It stays byte for byte if they are the same already.
fn with_values(text: &str, values: &Object) -> Result<String, serde_json::Error> {
    let present: Object = serde_json::from_str(text)?;
    let mut updated = present.clone();
    updated.extend(values.clone().into_iter().filter(|(key, _)| present.contains_key(key)));
    if updated == present { Ok(text.to_owned()) } else { Ok(serde_json::to_string_pretty(&updated)? + "\n") }
}
