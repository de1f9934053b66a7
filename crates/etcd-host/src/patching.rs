//! What a package upgrade must leave alone, and whether it needs a reboot.

/// Keeps packages from being upgraded.
pub mod holds;
/// Keeps needrestart from restarting services.
pub mod needrestart;
/// Why a host needs a reboot.
pub mod needs;

use etcd_advice::{Command, Playbook, Refusal, quoted, refusal};
use etcd_facts::reboot::Obstacle;

/// Refuses the reboot of a host.
#[must_use]
pub fn refusal(host: &str, obstacle: &Obstacle) -> Refusal {
    match obstacle {
        Obstacle::Controller => refusal!(RebootUnsafe, host, others = Command::again().limit(format!("!{host}"));
            "Ansible runs on {host}, so its reboot would end the run: use another controller, or leave that host out with {others}"),
        Obstacle::NoUnit => refusal!(RebootUnsafe, host;
            "no unit of systemd runs the member of {host}, so it may not start at boot: give it one"),
        Obstacle::Disabled(unit) => refusal!(RebootUnsafe, host;
            "the member of {host} would not start at boot: run there: systemctl enable {}", quoted(unit)),
        Obstacle::Release { running, installed } => refusal!(RebootChangesRelease, host, upgrade = Playbook::Upgrade;
            "the member of {host} was started with etcd {running}, but the installed release is now {installed}: install \
             {running} there again, and change the release of all members with {upgrade}, or with their own installer"),
    }
}
