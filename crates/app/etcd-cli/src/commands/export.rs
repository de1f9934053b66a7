//! `export`: any source and moment as a plain snapshot, its keys as JSON lines, or its objects as YAML.

/// Keys as JSON lines.
mod lines;
/// Objects of Kubernetes as files for kubectl.
mod manifests;

use crate::flags::{KeyFlags, StateFlags};
use crate::origin::Opened;
use crate::output::unprinted;
use crate::restoring::{self, BUMP};
use crate::run::Run;
use clap::{Args, ValueEnum, value_parser};
use etcd_errors::Failure;
use etcd_facts::KeySelection;
use etcd_facts::encryption::EncryptionKey;
use etcd_os::files::{parent, unwritten};
use etcd_os::part::{PartialFile, check_unused, sweep};
use etcd_os::temporary;
use etcd_snapshots::file_name;
use etcd_sources::KeyScope;
pub(super) use manifests::{APPLY_ON_SERVER, is_too_large};
use serde_json::json;
use std::io;
use std::path::{Path, PathBuf};

const EXAMPLES: &str = "\
Examples:
  quorum-etcd export now.db                         a snapshot of the running cluster
  quorum-etcd export before.db --from s3://backups/etcd --at 2026-01-02T09:00:05
  quorum-etcd export bumped.db --from etcd-snapshot-node-1767225600.zip --bump-revision
  quorum-etcd export - --prefix /app/ --from snapshot.db | jq .key
  quorum-etcd export shop --format yaml -n shop --from snapshot.db      and then: kubectl apply -R -f shop

A snapshot is restored with etcdutl snapshot restore, or k3s server --cluster-reset --cluster-reset-restore-path. After a \
restore, revisions repeat, and clients that watch, such as Kubernetes, keep stale caches: --bump-revision prevents that, for \
a restore that cannot do it itself. A line of JSON has key and value, or key_base64 and value_base64 for other bytes than \
UTF-8; and for Kubernetes, the object. Such lines, edited or not, are a source for --from.";

/// Writes a plain snapshot of any moment, keys as JSON lines, or a namespace of Kubernetes as YAML
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Export {
    /// A file that does not exist yet, or for YAML a directory; - is standard output
    file: PathBuf,
    /// What to write [default: jsonl for - and for a FILE that ends with .jsonl, .ndjson or .json, otherwise snapshot]
    #[arg(long, value_enum)]
    format: Option<Kind>,
    /// Raises the revision of the snapshot by this much, a billion without a number, and marks it as compacted
    #[arg(long, value_name = "COUNT", num_args = 0..=1, default_missing_value = BUMP, value_parser = value_parser!(i64).range(1..))]
    bump_revision: Option<i64>,
    /// For JSON lines: only the keys that begin with this
    #[arg(long, value_parser = crate::flags::key_name())]
    prefix: Option<String>,
    #[command(flatten)]
    keys: KeyFlags,
    #[command(flatten)]
    state: StateFlags,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Kind {
    Snapshot,
    Jsonl,
    Yaml,
}

impl Export {
    pub(super) fn run(&self, run: &Run) -> Result<(), Failure> {
        let selection = self.keys.selection(self.prefix.as_deref(), false)?;
        let (kind, encryption) = (self.kind(&selection)?, self.state.source.encryption()?);
        let (opened, selection) = self.state.open_for(run, selection)?;
        let scope = KeyScope::new(&selection)?;

        match kind {
            Kind::Snapshot => self.write_snapshot(run, opened),
            Kind::Jsonl if self.is_printed() => {
                run.output.flush()?;
                lines::write(opened, &scope, &encryption, io::stdout(), unprinted).map(drop)
            }
            Kind::Jsonl => self.write_file(run, opened, &scope, &encryption),
            Kind::Yaml => {
                let found = manifests::read(opened, &scope, &encryption, &self.state.source)?;
                if self.is_printed() {
                    manifests::print(run, &found)
                } else {
                    manifests::write(run, &found, &self.file)
                }
            }
        }
    }

    fn is_printed(&self) -> bool {
        self.file == Path::new("-")
    }

    /// Refuses what cannot be written, before anything is read.
    fn kind(&self, selection: &KeySelection) -> Result<Kind, Failure> {
        let is_json = self.is_printed() || file_name::says_json(&self.file);
        let kind = self.format.unwrap_or(if is_json { Kind::Jsonl } else { Kind::Snapshot });
        let problem = match kind {
            Kind::Snapshot if !selection.is_unset() => {
                "a snapshot has all keys: for some of them, add --format jsonl, or for kubectl --format yaml"
            }
            Kind::Yaml if selection.namespace.is_none() && selection.object.is_none() => {
                "YAML is for objects of Kubernetes: add --namespace, or --object"
            }
            Kind::Snapshot if self.is_printed() => "a snapshot is verified in its file: name one",
            Kind::Jsonl | Kind::Yaml if self.bump_revision.is_some() => {
                "--bump-revision is for a snapshot: name a file that ends with .db"
            }
            _ if self.is_printed() => return Ok(kind),
            Kind::Snapshot => return self.check_file(file_name::FileContent::Snapshot).map(|()| kind),
            Kind::Jsonl => return self.check_file(file_name::FileContent::JsonLines).map(|()| kind),
            Kind::Yaml => return manifests::check_directory(&self.file).map(|()| kind),
        };
        Err(Failure::invalid_option(problem))
    }

    fn check_file(&self, content: file_name::FileContent) -> Result<(), Failure> {
        content.check_name(&self.file)?;
        check_unused(&self.file)?;
        if parent(&self.file).is_dir() { Ok(()) } else { Err(unwritten(&self.file, "its directory does not exist")) }
    }

    fn write_snapshot(&self, run: &Run, mut opened: Opened<'_>) -> Result<(), Failure> {
        // A source replaces a snapshot at its destination, and keeps temporary files beside it.
        let failed = |error: io::Error| unwritten(&self.file, error);
        let staging = temporary::TemporaryDirectory::create(parent(&self.file), "export").map_err(failed)?;
        let staged = staging.path().join("snapshot.db");
        let saved = match self.bump_revision {
            Some(bump) => opened.source.snapshot(run.scratch.path()?)?.rewrite(&staged, bump)?,
            None => opened.source.save(&staged)?,
        };
        PartialFile::adopt(&staged).map_err(failed)?.publish(&self.file)?;

        let (file, revision) = (self.file.to_string_lossy(), saved.revision);
        let bumped = self.bump_revision.map(|bump| format!(", bumped from {}", revision - bump)).unwrap_or_default();
        let mut lines = vec![format!("{file} has {} keys at revision {revision}{bumped}", saved.total_keys)];
        lines.extend(restoring::steps(&self.file, self.bump_revision.is_some()));

        let mut json = json!(saved);
        json["path"] = file.as_ref().into();
        run.output.result(json, lines)
    }

    fn write_file(
        &self,
        run: &Run,
        opened: Opened<'_>,
        scope: &KeyScope<'_>,
        encryption: &[EncryptionKey],
    ) -> Result<(), Failure> {
        let failed = |error: io::Error| unwritten(&self.file, error);
        sweep(parent(&self.file));
        let part = PartialFile::create(parent(&self.file), "export").map_err(failed)?;
        let lines::Written { revision, keys } = lines::write(opened, scope, encryption, part.writer(), failed)?;
        part.publish(&self.file)?;

        let json = json!({ "path": self.file.to_string_lossy(), "revision": revision, "total_keys": keys });
        run.output.result(json, [format!("{} has {keys} keys at revision {revision}", self.file.display())])
    }
}
