//! A member that is a static pod of kubeadm. Its manifest is hidden from the kubelet to stop it, and is never changed.

use crate::kubernetes::{Component, Manifests, MemberPod, image, kubelet, logs};
use crate::supervisor::dead_peers;
use crate::supervisor::interface::{Definition, Exit, LogTail, ProcessPhase, SupervisedState, Supervisor};
use async_trait::async_trait;
use etcd_errors::{Failure, Fault};
use etcd_facts::{Object, Supervised};
use etcd_os::systemd;
use std::cell::RefCell;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// As long as the kubelet would wait for the exit.
const GRACE: Duration = Duration::from_secs(30);
/// How the user stops a pod, so that it does not start without data, and a recovery can start it.
const STOP: &str = "cd /etc/kubernetes/manifests; mv etcd.yaml .stopped-by-quorum-etcd.etcd.yaml; systemctl restart kubelet; pkill -x etcd";

#[derive(Debug, Default)]
pub(crate) struct StaticPod {
    /// The log of a container that had ended before the start. It stays the newest one until the kubelet acts.
    outdated_log: RefCell<Option<logs::ContainerLog>>,
}

impl StaticPod {
    fn current_log(&self) -> Option<logs::ContainerLog> {
        logs::of(Component::Etcd).into_iter().next().filter(|log| Some(log) != self.outdated_log.borrow().as_ref())
    }
}

fn manifest() -> Result<MemberPod, Failure> {
    let msg = "the manifest of etcd is missing or cannot be read: see /etc/kubernetes/manifests";
    MemberPod::find().ok_or_else(|| Failure::new(Fault::Io, msg))
}

fn describe(pod: &MemberPod, pid: Option<u32>) -> Supervised {
    Supervised {
        kind: "static pod".into(),
        file: pod.path.clone(),
        tool: "kubeadm".into(),
        version: pod.version().map(|version| version.to_string()),
        settings: pod.settings(),
        runs: pid.is_some(),
        stopped: pod.is_stopped,
        stop_command: STOP.into(),
        failure: None,
        unit: None,
    }
}

#[async_trait(?Send)]
impl Supervisor for StaticPod {
    fn name(&self) -> &str {
        "the pod of etcd"
    }

    fn unit(&self) -> &str {
        kubelet::UNIT
    }

    fn supervised(&self) -> Option<Supervised> {
        MemberPod::find().map(|pod| describe(&pod, pod.pid()))
    }

    fn state(&self) -> Result<SupervisedState, Failure> {
        // In this order, because the log exists before the process does.
        let log = self.current_log().filter(|log| log.0.metadata().is_ok_and(|file| file.len() > 0));
        let pod = manifest()?;
        let pid = pod.pid();

        let (phase, status) = match (pod.is_stopped, pid) {
            (true, None) => (ProcessPhase::Stopped, "stopped"),
            (true, Some(_)) => (ProcessPhase::BetweenRuns, "terminating"),
            (false, None) => (ProcessPhase::BetweenRuns, "waiting"),
            (false, Some(_)) => (ProcessPhase::Running, "running"),
        };
        // The kubelet may keep its logs elsewhere, so the process names a run while there is one.
        let of_process = pid.filter(|_| phase == ProcessPhase::Running).map(|pid| pid.to_string());

        Ok(SupervisedState {
            phase,
            status: status.into(),
            pid,
            has_failed: !pod.is_stopped && pid.is_none() && log.is_some(),
            run: of_process.or(log.map(|log| log.0.display().to_string())).unwrap_or_default(),
            is_enabled: None,
            definition: Definition::Fixed(Box::new(describe(&pod, pid))),
        })
    }

    fn is_wanted(&self) -> bool {
        manifest().is_ok_and(|pod| !pod.is_stopped) && systemd::show(kubelet::UNIT).is_ok_and(|unit| unit.is_running())
    }

    /// A pod outlives its kubelet, so that is started in any case.
    async fn start(&self, state: &SupervisedState) -> Result<(), Failure> {
        if state.is_down() {
            self.outdated_log.replace(logs::of(Component::Etcd).into_iter().next());
        }
        kubelet::start(&[&*manifest()?])
    }

    async fn stop(&self, exit: Exit) -> Result<(), Failure> {
        let pod = manifest()?;
        // Only containerd provides the programs once the pod is down. A step that needs them reports a failure.
        let _ = image::etcd(&pod);

        if let Some(pid) = pod.pid() {
            dead_peers::disconnect(pid);
        }
        kubelet::stop(&[&pod], if exit == Exit::Killed { Duration::ZERO } else { GRACE })
    }

    fn disabled_units(&self) -> Result<Vec<String>, Failure> {
        let of_kubelet = (!systemd::show(kubelet::UNIT)?.starts_at_boot()).then(|| kubelet::UNIT.to_owned());
        Ok(of_kubelet.into_iter().chain(kubelet::disabled_runtime()?).collect())
    }

    fn stop_local_clients(&self) -> Result<(), Failure> {
        kubelet::stop(&Manifests::read().control_plane(), kubelet::CONTROL_PLANE_GRACE)
    }

    fn start_local_clients(&self) -> Result<(), Failure> {
        let manifests = Manifests::read();
        kubelet::start(&Vec::from_iter(manifests.control_plane().into_iter().rev().filter(|pod| pod.is_stopped)))
    }

    fn log(&self, state: &SupervisedState) -> LogTail {
        let Some(log) = self.current_log() else {
            return LogTail { lines: Vec::new(), source: "journalctl -u kubelet".into(), supervisor: "kubelet" };
        };
        if state.has_failed {
            // The last lines arrive after the exit.
            std::thread::sleep(Duration::from_millis(200));
        }
        LogTail { lines: log.end(), source: log.0.display().to_string(), supervisor: "kubelet" }
    }

    fn full_log(&self, limit: u64) -> [String; 2] {
        let logs = logs::of(Component::Etcd);
        [(1, limit / 80), (0, limit)]
            .map(|(age, limit)| logs.get(age).map(|log| as_journal(log, limit)).unwrap_or_default())
    }

    fn etcd(&self, binary: &str) -> Result<Option<PathBuf>, Failure> {
        if binary != "etcd" {
            return Ok(crate::executable::etcd(binary));
        }
        image::etcd(&manifest()?).or_else(|failure| crate::executable::etcd(binary).ok_or(failure)).map(Some)
    }

    fn settings(&self, _data_dir: &Path) -> Result<Option<Object>, Failure> {
        Ok(Some(manifest()?.config()))
    }
}

fn as_journal(log: &logs::ContainerLog, limit: u64) -> String {
    log.lines(limit).iter().flat_map(|line| [&line.time, " pod etcd: ", &line.text, "\n"]).collect()
}
