//! Limits the time that a member takes to exit, where others cannot wait for systemd's timeout.

use super::dead_peers;
use ansible_protocol::Failure;
use etcd_host::programs::etcd_version;
use etcd_host::systemd::{self, Unit, systemctl};
use nix::errno::Errno;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::time::Duration;
use tokio::time::Instant;

/// How long a member may take to exit while others wait for it. Usually it takes a fraction of a second.
const EXIT_TIMEOUT: Duration = Duration::from_secs(5);
const POLL: Duration = Duration::from_millis(50);

/// Whether the unit runs etcd 3.4, whose gateway answers with errors while it exits. Patroni then tries no other member, and
/// demotes PostgreSQL if the exit hangs. Later releases refuse connections.
fn holds_clients(unit: &Unit) -> bool {
    etcd_version(format!("/proc/{}/exe", unit.main_pid).as_ref()).is_some_and(|version| version.series() == (3, 4))
}

/// Sees to it that the stop that follows does not hang. If the unit holds its clients, this begins it, and ends the process in time.
pub(super) async fn before_stop(name: &str) -> Result<(), Failure> {
    let unit = systemd::show(name)?;
    dead_peers::disconnect(unit.main_pid);
    if holds_clients(&unit) {
        systemctl(&["stop", "--no-block", systemd::ALONE, name])?;
        wait(&unit).await?;
    }
    Ok(())
}

/// Begins the restart of a unit. If that is `urgent`, or the unit holds its clients, its process is ended in time.
pub(super) async fn restart(unit: &Unit, urgent: bool) -> Result<(), Failure> {
    let limited = urgent || holds_clients(unit);
    systemctl(&["restart", "--no-block", &unit.name])?;
    dead_peers::disconnect(unit.main_pid);
    if limited {
        wait(unit).await?;
    }
    Ok(())
}

/// Waits until the process exits, and kills it if that takes too long. If a peer has just died, a member may hang at
/// its exit until systemd kills it (observed with 3.5.16), and the cluster has no quorum meanwhile. Acknowledged writes
/// are on the disk.
async fn wait(unit: &Unit) -> Result<(), Failure> {
    let until = Instant::now() + EXIT_TIMEOUT;
    let mut poll = etcd_cluster::polling(POLL);
    while unit.main_pid != 0 && systemd::show(&unit.name)?.main_pid == unit.main_pid {
        if Instant::now() >= until {
            let pid = Pid::from_raw(i32::try_from(unit.main_pid).unwrap_or(i32::MAX));
            return match kill(pid, Signal::SIGKILL) {
                Ok(()) | Err(Errno::ESRCH) => Ok(()),
                Err(errno) => Err(Failure::io(format!("end {} (process {pid})", unit.name), errno)),
            };
        }
        poll.tick().await;
    }
    Ok(())
}
