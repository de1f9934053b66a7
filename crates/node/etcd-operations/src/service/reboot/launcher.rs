//! How the member is started, whoever has installed it, and whether a boot would start the same again.

use super::params::RebootParams;
use etcd_errors::{Failure, Playbook, refused};
use etcd_facts::Supervised;
use etcd_facts::reboot::RebootObstacle;
use etcd_host::kubernetes::kubelet;
use etcd_host::supervisor::{Supervisor, USUAL_UNIT};
use etcd_local::executable::etcd_version;
use etcd_os::process::file_id;
use etcd_os::{programs, systemd};
use serde::{Deserialize, Serialize};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Launcher {
    /// The member's own unit, or that of its supervisor, such as the kubelet.
    pub(super) unit: Option<String>,
    /// The path by which it was started, which may be a link. Empty if it is in a container.
    pub(super) executable: PathBuf,
    pub(super) pid: u32,
    /// The release of the process, or of the image of its pod.
    release: Option<String>,
    /// Whether another installer has written the unit, and the configuration file if there is one.
    is_foreign: bool,
    config_file: Option<PathBuf>,
}

impl Launcher {
    pub(super) fn find(params: &RebootParams) -> Result<Self, Failure> {
        let usual = systemd::show(USUAL_UNIT)?;
        let host = params.observe_host(&usual);
        let Some(process) = host.process() else {
            return Err(refused!(RebootUnsafe, status = Playbook::Status;
                "no etcd runs with {} on {}: {status} says what it needs", params.data_dir.display(), params.host));
        };
        let pid = process.pid;

        if let Some(Supervised { version: release, .. }) = host.supervised {
            let (unit, executable) = (Some(etcd_host::supervisor::of_host().unit().to_owned()), PathBuf::new());
            return Ok(Self { unit, executable, pid, release, is_foreign: false, config_file: None });
        }

        let own = PathBuf::from(format!("/proc/{pid}"));
        let is_on_host = file_id(&own.join("root")) == file_id(Path::new("/"));
        let name = process.command.first().filter(|name| name.starts_with('/')).unwrap_or(&params.binary);
        let executable = programs::find(name).filter(|_| is_on_host);
        Ok(Self {
            unit: process.unit.clone().or_else(|| usual.is_active().then_some(usual.name)).or_else(|| service_of(&own)),
            executable: executable.unwrap_or_default(),
            pid,
            is_foreign: host.unmanaged().is_some(),
            config_file: process.config_file.clone(),
            release: etcd_version(&own.join("exe")).map(|version| version.to_string()),
        })
    }

    pub(super) fn supervisor(&self) -> Box<dyn Supervisor> {
        etcd_host::supervisor::select(self.unit.as_deref().unwrap_or(USUAL_UNIT), None)
    }

    pub(super) fn has_kubelet(&self) -> bool {
        self.unit.as_deref() == Some(kubelet::UNIT)
    }

    pub(super) fn obstacles(&self) -> Result<Vec<RebootObstacle>, Failure> {
        if self.unit.is_none() {
            return Ok(vec![RebootObstacle::NoUnit]);
        }
        let disabled = self.supervisor().disabled_units()?.into_iter().map(RebootObstacle::Disabled);
        Ok(disabled.chain(self.other_release()).collect())
    }

    /// A file of another installer that was changed since the start. For our own unit, the plan compares the contents.
    pub(super) fn unapplied(&self) -> Result<Option<RebootObstacle>, Failure> {
        let Some(name) = self.unit.as_ref().filter(|_| self.is_foreign) else { return Ok(None) };
        let (unit, environments) = (systemd::show(name)?, systemd::environment_files(name)?.into_iter());
        let mut files =
            environments.chain(self.config_file.clone()).chain(unit.drop_in_paths).chain([unit.fragment_path.into()]);
        let started = (unit.started_at / 1_000_000).cast_signed();
        let changed = files.find(|file| file.metadata().is_ok_and(|found| found.mtime() > started));
        Ok(changed.map(|file| RebootObstacle::Unapplied { unit: name.clone(), file }))
    }

    pub(super) fn other_release(&self) -> Option<RebootObstacle> {
        let installed = match self.supervisor().supervised() {
            Some(member) => member.version,
            None if self.executable.is_absolute() => etcd_version(&self.executable).map(|version| version.to_string()),
            // The image of a container that a unit starts is unknown.
            None => return None,
        };
        let (running, installed) = (self.release.clone()?, installed.unwrap_or_else(|| "none".into()));
        (running != installed).then_some(RebootObstacle::Release { running, installed })
    }
}

/// The service of a process that a script has started. A login without a session belongs to sshd's.
fn service_of(process: &Path) -> Option<String> {
    let groups = std::fs::read_to_string(process.join("cgroup")).ok()?;
    let mut names = groups.lines().filter_map(|line| line.rsplit('/').next());
    names.find(|name| name.ends_with(".service") && !name.starts_with("ssh")).map(str::to_owned)
}
