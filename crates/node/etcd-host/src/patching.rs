//! What a package upgrade must leave alone, and what keeps a host from rebooting.

/// Keeps apt from upgrading etcd, and needrestart from restarting services.
pub mod drop_ins;
/// Keeps dnf and zypper from upgrading etcd, and finds package managers at work.
pub mod holds;
/// Reboots that others have arranged.
pub mod unattended;

use etcd_errors::{Command, Force, Playbook, Refusal, quoted, refusal};
use etcd_facts::reboot::RebootObstacle;

/// Refuses the reboot of a host.
#[must_use]
pub fn refusal(host: &str, obstacle: &RebootObstacle) -> Refusal {
    match obstacle {
        RebootObstacle::Controller => refusal!(RebootUnsafe, host, others = Command::again().limit(format!("!{host}"));
            "Ansible runs on {host}, so its reboot would end the run: use another controller, or leave that host out with {others}"),
        RebootObstacle::NoUnit => refusal!(RebootUnsafe, host;
            "no unit of systemd runs the member of {host}, so it may not start at boot: give it one"),
        RebootObstacle::Disabled(unit) => refusal!(RebootUnsafe, host;
            "the member of {host} would not start at boot: run there: systemctl enable {}", quoted(unit)),
        RebootObstacle::Closed(directory) => refusal!(RebootUnsafe, host;
            "the member of {host} would not start at boot, because its user cannot enter {0}: run there: chmod a+x {0}",
            quoted(&directory.to_string_lossy())),
        RebootObstacle::KubeletDown(cause) => refusal!(RebootUnsafe, host;
            "the kubelet of {host} is not healthy ({cause}), so its member might not start again: see journalctl -u kubelet \
             there, and correct that; then run there, while all other members serve: systemctl restart kubelet"),
        RebootObstacle::ApiServerDown(cause) => refusal!(RebootUnsafe, host, force = Force::Restart;
            "{host} gets no turn while the API server of another node is not ready ({cause}): repair that node first, for \
             which you may limit a run to it; to go on anyway: {force}"),
        RebootObstacle::LiveRun => refusal!(TurnTaken, host;
            "another run on this controller is working on {host}: let it finish, or end it"),
        RebootObstacle::UnknownRun(controller) => refusal!(TurnTaken, host, force = Force::Resume;
            "a run on {controller} has begun its tasks on {host}: let it finish; if it has ended, go on with {force}"),
        RebootObstacle::Unapplied { unit, file } => refusal!(RebootUnsafe, host;
            "{} on {host} was changed after its member started, and a reboot would apply that unchecked: first try it \
             there, while all other members serve: systemctl daemon-reload && systemctl restart {}",
            file.display(), quoted(unit)),
        RebootObstacle::SecondInstance { name, cause } => refusal!(RebootUnsafe, host, force = Force::SecondInstance;
            "{host} also runs {name}, whose cluster could lose its quorum in a reboot: {cause}; to reboot anyway: {force}"),
        RebootObstacle::Release { running, installed } => refusal!(RebootChangesRelease, host,
            upgrade = Playbook::Upgrade.run().set("etcd_version", "VERSION");
            "the member of {host} had etcd {running}, but the installed release is now {installed}, and a package may have \
             restarted it with that: unless all members run the new one by now, install {running} there again; to change \
             the release of adopted members, use their own installer; for others, set etcd_install_method to archive, and \
             etcd_archive, and run {upgrade}"),
    }
}
