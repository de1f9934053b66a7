//! Reads the processes that run as members. One reader covers all installers, because it never guesses where their files are.

use crate::access;
use ansible_protocol::{ErrorKind, Failure, Object};
use etcd_cluster::block_on;
use etcd_cluster::client::AuthState;
use etcd_cluster::view::ClusterView;
use etcd_config::{file, flags};
use etcd_facts::{Fact, Holds, Instance, Listed};
use etcd_host::facts::{self, Running};
use etcd_host::{programs, systemd, unit_file};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

const MANIFEST: &str = "/etc/kubernetes/manifests/etcd.yaml";

pub(crate) fn instances() -> Result<Vec<Instance>, Failure> {
    if std::fs::metadata("/proc/self").is_ok_and(|own| own.uid() != 0) {
        return Err(Failure::new(ErrorKind::Conflict, "only root can read the settings of a process: use become"));
    }
    let running = facts::running().map_err(|error| Failure::io("list the processes", error))?;
    running.into_iter().filter_map(|running| instance(running).transpose()).collect()
}

/// `None` for a process that has no data of a member yet.
fn instance(running: Running) -> Result<Option<Instance>, Failure> {
    let Running { process, environment, directory, config, members } = running;
    let Holds::Member { member_id, cluster_id } = process.holds else { return Ok(None) };
    let given = match config {
        None => flags::of_command(process.command.get(1..).unwrap_or_default(), &environment),
        Some(text) => {
            text.and_then(|text| file::parse(&text).map_err(|error| error.to_string())).map_err(|problem| {
                Failure::io(format!("read the configuration file of process {}", process.pid), problem)
            })?
        }
    };
    let executable = PathBuf::from(format!("/proc/{}/exe", process.pid));
    let version = programs::etcd_version(&executable);
    let (mut config, untranslated) = flags::split(version, &given);
    make_absolute(&mut config, &directory);
    let unit = process.unit.as_deref().map(systemd::show).transpose()?;
    let text = unit.as_ref().and_then(|unit| std::fs::read_to_string(&unit.fragment_path).ok());
    let mut instance = Instance {
        static_pod: process.unit.is_none() && Path::new(MANIFEST).exists(),
        managed: text.is_some_and(|text| text.starts_with(unit_file::HEADER)),
        drop_ins: unit.as_ref().map(unit_file::own_drop_ins).unwrap_or_default(),
        binary: binary(&executable).filter(|_| process.unit.is_some()),
        unit: process.unit,
        version: version.map(|version| version.to_string()),
        data_dir: process.data_dir,
        member_id,
        cluster_id,
        config,
        untranslated,
        members,
        learner: false,
        authentication: Fact::Unknown(String::new()),
        access: Default::default(),
    };
    instance.authentication = block_on(Box::pin(ask(&mut instance))).map_err(|failure| failure.msg).into();
    Ok(Some(instance))
}

/// Paths may start at the working directory of the process.
fn make_absolute(config: &mut Object, directory: &Path) {
    for (key, value) in config {
        if let Some(section) = value.as_object_mut() {
            make_absolute(section, directory);
        } else if let Some(path) = value.as_str().filter(|_| key.ends_with("-file") || key == "wal-dir") {
            *value = directory.join(path).display().to_string().into();
        }
    }
}

/// The path of the executable, unless the default of `etcd_binary` leads there.
fn binary(executable: &Path) -> Option<PathBuf> {
    let path = PathBuf::from(std::fs::read_link(executable).ok()?.to_string_lossy().trim_end_matches(" (deleted)"));
    let usual = programs::etcd("etcd").and_then(|usual| usual.canonicalize().ok());
    (usual.as_ref() != Some(&path)).then_some(path)
}

/// Whether authentication is on. Replaces the member list of the database with that of the cluster, unless that needs a login.
async fn ask(instance: &mut Instance) -> Result<bool, Failure> {
    let (session, client) = access::connect(instance).await?;
    instance.learner = client.is_learner().await?;
    if let Ok(view) = ClusterView::observe(&session).await {
        let live = view.facts();
        instance.members = live
            .members
            .into_iter()
            .map(|member| Listed { id: member.id, name: member.name, peer_urls: member.peer_urls })
            .collect();
        if live.auth.as_deref() == Some("off") {
            return Ok(false);
        }
    }
    let is_on = client.auth_state().await? == AuthState::On;
    if is_on {
        access::observe_root(&client, &mut instance.access).await;
    }
    Ok(is_on)
}
