//! Objects of Kubernetes as files for `kubectl apply`.

use crate::flags::SourceFlags;
use crate::origin::Opened;
use crate::run::Run;
use etcd_cluster::keyspace::named;
use etcd_database::kubernetes::is_encrypted;
use etcd_errors::{Failure, quoted, refused};
use etcd_facts::encryption::EncryptionKey;
use etcd_os::files::{create_directories, parent, unwritten};
use etcd_os::temporary::TemporaryDirectory;
use etcd_sources::KeyScope;
use etcd_sources::manifests::{Manifests, Omission};
use itertools::Itertools;
use serde_json::json;
use std::fs::OpenOptions;
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

/// Unlike the usual form, it keeps no copy of an object in its annotations.
pub(crate) const APPLY_ON_SERVER: &str = "kubectl apply --server-side";

/// Whether a copy may exceed the 256 KiB that annotations can have. In JSON, a character may take six bytes.
pub(crate) fn is_too_large(yaml: &str) -> bool {
    yaml.len() > (256 << 10) / 6
}

/// Refuses a directory that [`write`] cannot create or replace, before anything is read.
pub(super) fn check_directory(directory: &Path) -> Result<(), Failure> {
    let is_empty =
        directory.file_name().is_some() && directory.read_dir().is_ok_and(|mut files| files.next().is_none());
    if directory.symlink_metadata().is_ok_and(|found| !(found.is_dir() && is_empty)) {
        return Err(refused!(UnusablePath; "{} exists already: name a new directory", directory.display()));
    }
    if parent(directory).is_dir() { Ok(()) } else { Err(unwritten(directory, "its directory does not exist")) }
}

/// Refuses unless all objects can be decoded: a namespace without its Secrets would look complete.
pub(super) fn read(
    mut opened: Opened<'_>,
    scope: &KeyScope<'_>,
    encryption: &[EncryptionKey],
    flags: &SourceFlags,
) -> Result<Manifests, Failure> {
    let (_, keys) = opened.source.keys(scope, &opened.scratch)?;
    let manifests = Manifests::of(scope, &opened.name, keys, encryption)?;
    let Some(keys) = named(manifests.undecoded.iter().map(|(key, _)| key.as_slice())) else { return Ok(manifests) };

    Err(match manifests.undecoded.iter().find(|(_, value)| is_encrypted(value)) {
        Some((_, value)) => refused!(KeysNotFound; "cannot decrypt {keys}: {}", flags.decryption_advice(value)),
        None => {
            refused!(KeysNotFound; "cannot decode {keys}: the command put-back returns a namespace as it is stored")
        }
    })
}

pub(super) fn print(run: &Run, manifests: &Manifests) -> Result<(), Failure> {
    manifests.files.values().try_for_each(|yaml| run.output.value(format!("---\n{yaml}").as_bytes()))?;
    remarks(manifests).for_each(|remark| run.output.say(remark));
    if manifests.files.values().any(|yaml| is_too_large(yaml)) {
        run.output.say(format_args!("large objects need {APPLY_ON_SERVER}"));
    }
    Ok(())
}

/// The directory appears only when it is complete. Only its owner can read it.
pub(super) fn write(run: &Run, manifests: &Manifests, directory: &Path) -> Result<(), Failure> {
    write_files(manifests, directory).map_err(|error| unwritten(directory, error))?;

    let (path, count) = (directory.to_string_lossy(), manifests.files.len());
    let json = json!({
        "path": path, "objects": count, "left_out": manifests.left_out, "unknown_fields": manifests.unknown, "volumes": manifests.volumes,
    });
    let apply = if manifests.files.values().any(|yaml| is_too_large(yaml)) { APPLY_ON_SERVER } else { "kubectl apply" };
    let next = format!("{path} has {count} objects; this creates them: {apply} -R -f {}", quoted(&path));
    run.output.result(json, remarks(manifests).chain([next]))
}

fn write_files(manifests: &Manifests, directory: &Path) -> io::Result<()> {
    let staging = TemporaryDirectory::create(parent(directory), "export")?;
    let staged = staging.path().join("objects");
    create_directories(&staged, 0o700)?;
    for (name, yaml) in &manifests.files {
        let path = staged.join(name);
        create_directories(parent(&path), 0o700)?;
        OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)?.write_all(yaml.as_bytes())?;
    }
    // This fails if files have appeared there meanwhile.
    std::fs::rename(staged, directory)
}

fn remarks(manifests: &Manifests) -> impl Iterator<Item = String> {
    let left_out = manifests.left_out.iter().map(|(omission, objects)| {
        let reason = match omission {
            Omission::Recreated => "controllers create them again",
            Omission::Transient => "they describe their own time",
            Omission::Finished => "they have ended, and would run again",
        };
        let resources = objects.iter().filter_map(|object| object.split('/').next()).dedup_with_count();
        format!("left out, because {reason}: {}", resources.map(|(count, name)| format!("{count} {name}")).join(", "))
    });
    let unknown = manifests.unknown.iter().map(|field| format!("warning: not exported: {field}"));
    let volumes = manifests.volumes.iter().map(|volume| {
        format!(
            "a claim names the volume {volume}; if that is Released, this frees it for the claim: kubectl patch pv {} --type=json \
             --patch '[{{\"op\": \"remove\", \"path\": \"/spec/claimRef/uid\"}}]'",
            quoted(volume)
        )
    });
    let readdressed = (!manifests.readdressed.is_empty())
        .then(|| format!("these services get a new cluster IP: {}", manifests.readdressed.join(", ")));
    left_out.chain(readdressed).chain(unknown).chain(volumes)
}
