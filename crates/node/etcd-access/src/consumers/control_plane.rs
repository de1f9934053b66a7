//! Stops and starts the control plane of Kubernetes on a host, whether it consists of static pods or of units.

/// Whether the kubelet works.
mod kubelet_health;
/// Whether the API server is ready.
mod ready;
/// A control plane of systemd units.
mod units;

pub use kubelet_health::kubelet_trouble;
pub use ready::unready_at;

use etcd_errors::Failure;
use etcd_facts::kubernetes::ControlPlane;
use etcd_facts::{Context, Diff, Outcome};
use etcd_host::kubernetes::{Component, Manifest, Manifests, ServerArguments, keys, kubelet};
use etcd_os::systemd;
use serde::{Deserialize, Serialize};
use units::Units;

/// The options.
#[derive(Debug, Deserialize)]
pub struct ControlPlaneRequest {
    state: ControlPlaneState,
    unit: String,
    timeout: u64,
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
enum ControlPlaneState {
    Inspected,
    Stopped,
    Started,
    Ready,
    KubeletRestarted,
}

/// What a host's control plane has, or what was done to it.
#[derive(Debug, Serialize)]
pub enum ControlPlaneReport {
    /// Its facts.
    #[serde(rename = "etcd")]
    Facts(ControlPlane),
    /// The stops and starts.
    #[serde(rename = "actions")]
    Actions(Vec<String>),
}

/// The parts of the control plane that a host has.
struct Node {
    manifests: Manifests,
    units: Units,
}

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(params: ControlPlaneRequest, context: &Context) -> Result<Outcome<ControlPlaneReport>, Failure> {
    let node = Node { manifests: Manifests::read(), units: Units::observe(&params.unit)? };
    let acts = !context.check_mode;
    let actions = match params.state {
        ControlPlaneState::Inspected => return Ok(Outcome::of(false, ControlPlaneReport::Facts(node.facts()?))),
        ControlPlaneState::Stopped => node.stop(acts)?,
        ControlPlaneState::Started => node.start(acts)?,
        ControlPlaneState::Ready if acts => ready::wait(&node, params.timeout).map(|()| Vec::new())?,
        ControlPlaneState::Ready => Vec::new(),
        ControlPlaneState::KubeletRestarted => restart_kubelet(acts)?,
    };
    let mut outcome = Outcome::of(!actions.is_empty(), ());
    outcome.diff.extend(outcome.changed.then(|| Diff::of("Kubernetes", "", actions.join("\n") + "\n")));
    Ok(outcome.map(|()| ControlPlaneReport::Actions(actions)))
}

fn restart_kubelet(acts: bool) -> Result<Vec<String>, Failure> {
    let runs = systemd::show(kubelet::UNIT)?.is_running();
    if runs && acts {
        kubelet::restart()?;
    }
    Ok(Vec::from_iter(runs.then(|| "restart kubelet".to_owned())))
}

impl Node {
    fn pod(&self) -> Option<&Manifest> {
        self.manifests.of(Component::KubeApiserver)
    }

    /// The command line of the API server. That of a unit is only known while it runs.
    fn arguments(&self) -> Result<Option<ServerArguments>, Failure> {
        self.pod().map_or_else(|| self.units.arguments(), |pod| Ok(Some(pod.arguments.clone())))
    }

    fn facts(&self) -> Result<ControlPlane, Failure> {
        Ok(ControlPlane {
            has_api_server: self.pod().is_some() || self.units.api_server().is_some(),
            keys: self.arguments()?.as_ref().map(keys::of).unwrap_or_default(),
            obstacles: self.manifests.obstacles(),
        })
    }

    fn stop(&self, acts: bool) -> Result<Vec<String>, Failure> {
        let pods = self.manifests.control_plane();
        let running = pods.iter().filter(|pod| kubelet::may_run(pod));
        let mut actions: Vec<String> = running.map(|pod| format!("stop {}", pod.component)).collect();
        if acts && !pods.is_empty() {
            kubelet::stop(&pods, kubelet::CONTROL_PLANE_GRACE)?;
        }
        actions.extend(self.units.stop(acts)?);
        Ok(actions)
    }

    fn start(&self, acts: bool) -> Result<Vec<String>, Failure> {
        let mut actions = self.units.start(acts)?;
        let pods = Vec::from_iter(self.manifests.control_plane().into_iter().rev().filter(|pod| kubelet::is_down(pod)));
        actions.extend(pods.iter().map(|pod| format!("start {}", pod.component)));
        if acts && !pods.is_empty() {
            kubelet::start(&pods)?;
        }
        Ok(actions)
    }
}
