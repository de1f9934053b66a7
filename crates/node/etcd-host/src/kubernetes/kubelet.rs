//! Stops and starts static pods.
//!
//! Taking a manifest away is not enough. A kubelet that is down, or has not reached an API server since its start, leaves the container
//! running, and one that has not noticed the change yet may still start it. So the kubelet is restarted, after which it does not know
//! the pod, and the process is ended with a signal. A restart of the kubelet stops no container.

use super::{Manifest, Manifests};
use etcd_errors::{Failure, Fault};
use etcd_facts::kubernetes::PodObstacle;
use etcd_os::files::{parent, sync_dir};
use etcd_os::process::Process;
use etcd_os::systemd::{self, systemctl};
use etcd_os::wait::Wait;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::io;
use std::path::Path;
use std::time::Duration;

/// The kubelet's unit.
pub const UNIT: &str = "kubelet.service";
/// An API server would wait a minute for its watches. No program of the control plane has anything to save.
pub const CONTROL_PLANE_GRACE: Duration = Duration::from_secs(3);
/// The units of container runtimes.
const RUNTIMES: [&str; 3] = ["containerd.service", "crio.service", "cri-docker.service"];
const POLL: Duration = Duration::from_millis(50);
/// How long the kernel may take to end a process that was killed.
const KILLED: Duration = Duration::from_secs(60);

/// Why systemd cannot start the kubelet.
fn obstacle() -> Option<PodObstacle> {
    let state = systemd::show(UNIT).map_or_else(|failure| failure.msg, |unit| unit.load_state);
    (state != "loaded").then_some(PodObstacle::NoKubelet(state))
}

/// The unit of a container runtime that runs now, and that nothing would start at boot. The kubelet's unit usually does not.
pub(crate) fn disabled_runtime() -> Result<Option<String>, Failure> {
    for name in RUNTIMES {
        let unit = systemd::show(name)?;
        if unit.is_running() && !unit.starts_at_boot() {
            let starters = systemd::property(name, "WantedBy,RequiredBy,BoundBy,TriggeredBy")?;
            if starters.is_empty() {
                return Ok(Some(name.to_owned()));
            }
        }
    }
    Ok(None)
}

/// Restarts the kubelet if it runs.
pub fn restart() -> Result<(), Failure> {
    control("try-restart")
}

/// Several restarts in a row would otherwise reach the unit's start limit.
fn control(verb: &str) -> Result<(), Failure> {
    // It fails for a unit that systemd has unloaded, which has no count to reset.
    let _ = systemctl(&["reset-failed", UNIT]);
    systemctl(&[verb, UNIT]).map(drop)
}

/// Whether [`stop`] has anything to do.
#[must_use]
pub fn may_run(pod: &Manifest) -> bool {
    !pod.is_stopped || pod.pid().is_some()
}

/// Whether [`start`] has anything to do.
#[must_use]
pub fn is_down(pod: &Manifest) -> bool {
    pod.is_stopped || pod.pid().is_none()
}

/// Stops the pods in this order. They stay down through a reboot. A process is killed after `grace`.
///
/// # Errors
///
/// Fails if a manifest cannot be renamed, or a process does not end.
pub fn stop(pods: &[&Manifest], grace: Duration) -> Result<(), Failure> {
    for pod in pods.iter().filter(|pod| !pod.is_stopped) {
        rename(&pod.path, &pod.stopped_path())?;
    }
    restart()?;
    for pod in pods {
        while let Some(pid) = pod.pid() {
            let ended = !grace.is_zero() && end(pid, Signal::SIGTERM, grace) || end(pid, Signal::SIGKILL, KILLED);
            if !ended {
                let msg =
                    format!("{} (process {pid}) does not end, although it was killed: reboot the host", pod.component);
                return Err(Failure::new(Fault::Timeout, msg));
            }
        }
    }
    Ok(())
}

/// Returns whether the process has closed its files in time, which is when its last thread has ended.
fn end(pid: u32, signal: Signal, patience: Duration) -> bool {
    // It may have ended by itself.
    let _ = kill(Pid::from_raw(pid.cast_signed()), signal);
    let process = Process { pid };
    let has_ended = || process.command().is_empty() && etcd_os::files::entries(process.path("task")).count() <= 1;
    Wait::timeout(patience).every(POLL).block_until(has_ended, |has_ended| *has_ended)
}

/// Has the kubelet start the pods, without waiting for them.
///
/// # Errors
///
/// Fails if a manifest cannot be renamed, or the kubelet does not start.
pub fn start(pods: &[&Manifest]) -> Result<(), Failure> {
    // The kubelet waits for up to five minutes before it starts a container that has failed, and forgets that in a restart.
    let has_failed = pods.iter().any(|pod| !pod.is_stopped && pod.pid().is_none());
    for pod in pods.iter().filter(|pod| pod.is_stopped) {
        rename(&pod.stopped_path(), &pod.path)?;
    }
    control(if has_failed { "restart" } else { "start" })
}

fn rename(from: &Path, to: &Path) -> Result<(), Failure> {
    let renamed: io::Result<()> = etcd_local::storage::rename(from, to).and_then(|()| sync_dir(parent(to)));
    renamed.map_err(|error| Failure::io(format_args!("rename {}", from.display()), error))
}

impl Manifests {
    /// What keeps runs from stopping or starting these pods.
    #[must_use]
    pub fn obstacles(&self) -> Vec<PodObstacle> {
        let kubelet = self.found.first().and_then(|_| obstacle());
        self.duplicates().chain(self.unreadable.clone()).chain(kubelet).collect()
    }
}
