//! What starts a host's member, as planners ask about it. Only this file and the checks of kubeadm's own files tell the kinds apart.

use crate::kubernetes;
use crate::observed::Observed;
use etcd_facts::Settings;

/// What the supervisor of a member reports, and can do.
pub(crate) struct Supervision<'a> {
    /// Whether it has the member running.
    pub(crate) is_active: bool,
    /// The same for messages.
    pub(crate) state: String,
    /// Whether a run or a person has seen to it that no boot starts the member.
    pub(crate) is_disabled: bool,
    /// Whether it has begun a stop that would outlast a boot, even if the process still runs.
    pub(crate) is_held_down: bool,
    /// Whether a start needs no change of what happens at boot.
    pub(crate) is_startable: bool,
    /// Whether it provides etcd and its tools, so that the host needs none.
    pub(crate) has_programs: bool,
    /// The tool that alone configures and upgrades the member, and renews its certificates. `None` if runs can, at least after a takeover.
    pub(crate) managed_by: Option<&'static str>,
    /// The settings that this tool has written.
    pub(crate) settings: Option<&'a Settings>,
    /// How a person stops the member.
    pub(crate) stop_by_hand: String,
}

impl Observed {
    pub(crate) fn supervision(&self) -> Supervision<'_> {
        match &self.host.pod {
            Some(pod) => Supervision {
                is_active: pod.runs,
                state: format!("its pod {}", if pod.runs { "runs" } else { "does not run" }),
                is_disabled: pod.stopped,
                is_held_down: pod.stopped,
                is_startable: true,
                has_programs: true,
                managed_by: Some("kubeadm"),
                settings: Some(&pod.settings),
                stop_by_hand: format!("stop the pod ({})", kubernetes::STOP),
            },
            None => Supervision {
                is_active: self.unit.is_active(),
                state: format!("systemd: {}", self.unit.active_state),
                is_disabled: self.unit.unit_file_state == "disabled",
                is_held_down: false,
                is_startable: self.unit.unit_file_state == "enabled",
                has_programs: false,
                managed_by: None,
                settings: None,
                stop_by_hand: "stop the etcd that uses it (systemctl stop etcd)".to_owned(),
            },
        }
    }

    /// Whether runs write the member's files, at least after a takeover.
    pub(crate) fn is_configurable(&self) -> bool {
        self.supervision().managed_by.is_none()
    }
}
