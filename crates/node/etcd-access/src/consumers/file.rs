//! The file that tells a consumer how to reach the cluster.

use crate::consumers::consumer::{Endpoints, Format};
use crate::consumers::failure;
use crate::consumers::format::{Content, Values};
use crate::consumers::privacy::Attributes;
use crate::consumers::unit::Application;
use crate::consumers::{keys, ownership, patroni};
use etcd_config::file::parse;
use etcd_errors::{Failure, refused};
use etcd_facts::{Diff, Object};
use etcd_os::files::{self, create_directories, parent, read_mode, resolve_owner, resolve_user, write_atomic};
use serde_json::Value;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// The permissions of a new file, which may contain a password.
const MODE: u32 = 0o640;
/// The first line of a new YAML file.
const TOP: &str = "# quorum.etcd keeps these keys up to date.\n";

/// A change of the file.
#[derive(Debug)]
pub(crate) struct Change {
    pub(crate) path: PathBuf,
    before: String,
    after: String,
    attributes: Attributes,
    /// The file that marks it as ours, if its content does not.
    marker: Option<PathBuf>,
}

impl Change {
    /// Whether the file gets this word.
    pub(crate) fn adds(&self, word: &str) -> bool {
        self.after.contains(word) && !self.before.contains(word)
    }

    /// Compares the file with its desired content and attributes. `owner` is the user and the group of a new file without its own.
    pub(crate) fn of(
        file: &Endpoints,
        values: &Values,
        owner: &(String, String),
        application: &Application<'_>,
    ) -> Result<Option<Self>, Failure> {
        // A link stays.
        let path = files::resolved(&file.path);
        let before = files::existing(std::fs::read_to_string(&path))
            .map_err(|error| Failure::io(format!("read {}", path.display()), error))?;
        let after = updated(file, before.as_deref(), values.render(file)?);
        let after = after.map_err(|problem| failure(format!("{} {problem}", path.display())))?;
        let present = path.metadata().ok();
        let present = present.map(|one| Attributes { owner: (one.uid(), one.gid()), mode: one.mode() & 0o7777 });
        let invalid = |problem: String| failure(format!("{}: {problem}", path.display()));
        let user = file.owner.as_deref().unwrap_or(&owner.0);
        let group = file.group.as_deref().or(file.owner.as_deref()).unwrap_or(&owner.1);
        let wanted = match (present, &file.owner, &file.group) {
            (Some(present), None, None) => present.owner,
            _ => resolve_owner(user, group).map_err(invalid)?,
        };
        let mode = match &file.mode {
            Some(mode) => read_mode(mode).map_err(invalid)?,
            None => present.map_or(MODE, |present| present.mode),
        };
        let mut attributes = Attributes { owner: wanted, mode };
        if attributes.is_public() && file.mode.is_none() && values.show_password(file)? {
            attributes = closed(file, &path, attributes, application)?;
        }

        if after.is_none() && present == Some(attributes) {
            return Ok(None);
        }
        let before = before.unwrap_or_default();
        let after = after.unwrap_or_else(|| before.clone());
        let marker = (file.format == Format::Template).then(|| ownership::marker(&file.path));
        Ok(Some(Self { path, before, after, attributes, marker }))
    }

    /// The difference, unless the file has passwords. It may also have those of others.
    pub(crate) fn diff(&self, password: bool) -> Diff {
        let shown = |text: &str, which: &str| {
            if password { format!("({which} content, not shown because it has a password)\n") } else { text.to_owned() }
        };
        Diff::of(self.path.to_string_lossy(), shown(&self.before, "the previous"), shown(&self.after, "the new"))
    }

    pub(crate) fn write(&self) -> Result<(), Failure> {
        let Attributes { owner, mode } = self.attributes;
        let failed = |error| files::unwritten(&self.path, error);
        create_directories(parent(&self.path), 0o777).map_err(failed)?;
        if let Some(marker) = &self.marker {
            write_atomic(marker, b"", Some(owner), 0o644).map_err(failed)?;
        }
        write_atomic(&self.path, self.after.as_bytes(), Some(owner), mode).map_err(failed)
    }
}

/// The attributes with which a file that every user can read may have a password.
fn closed(
    file: &Endpoints,
    path: &Path,
    public: Attributes,
    application: &Application<'_>,
) -> Result<Attributes, Failure> {
    let reader = application.user()?.as_deref().and_then(resolve_user);
    let closed = match (reader, &file.group) {
        (Some(reader), group) => public.closed(reader, group.is_none()),
        // The inventory says who reads it.
        (None, Some(_)) => public.closed((u32::MAX, public.owner.1), false),
        (None, None) => None,
    };

    closed.ok_or_else(|| {
        refused!(WorldReadableFile;
            "every user can read {} (mode {mode:04o}), so it is not given a password, and its application might not read it with \
             another mode: add group: GROUP_OF_THE_APPLICATION and mode: '0640' to its endpoints in etcd_consumers, or mode: \
             '{mode:04o}' to show the password to all", path.display(), mode = public.mode)
    })
}

/// The new text of the file. `None` if it stays.
fn updated(file: &Endpoints, before: Option<&str>, content: Content) -> Result<Option<String>, String> {
    let shared = before.filter(|text| !ownership::is_ours(file, text));
    match (content, shared) {
        (Content::Text(text), _) if before == Some(&text) => Ok(None),
        (Content::Text(text), None) => Ok(Some(text)),
        (Content::Text(text), Some(shared)) => {
            let object = |text: &str| serde_json::from_str::<Object>(text).ok().filter(|_| file.format == Format::Json);
            let (present, own) = object(shared).zip(object(&text)).ok_or_else(|| ownership::refusal(file))?;
            let mut merged = present.clone();
            merged.extend(own);
            Ok((merged != present).then(|| format!("{:#}\n", Value::Object(merged))))
        }
        (Content::Keys(keys), _) => {
            let text = before.unwrap_or(TOP);
            let config = parse(text).ok().filter(|_| file.format == Format::Patroni);
            config.as_ref().and_then(patroni::conflict).map_or_else(|| keys::set(text, &keys), Err)
        }
    }
}
