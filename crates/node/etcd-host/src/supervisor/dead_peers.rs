//! Ends the connections to dead hosts that keep a member from exiting.
//!
//! A leader asks its peers for their versions without a timeout, and exits only after their answers (observed with 3.5.16). If it is
//! killed instead, its log lacks the last commits, which `force-new-cluster` needs.

use etcd_os::sockets::TcpConnection;
use rustix::process::{Pid, PidfdFlags, PidfdGetfdFlags, pidfd_getfd, pidfd_open};
use std::collections::BTreeSet;
use std::io;
use std::net::{Shutdown, TcpStream};
use std::os::fd::{AsRawFd, OwnedFd};
use std::path::{Path, PathBuf};
use std::time::Duration;

const POLL: Duration = Duration::from_secs(2);
/// After so many retransmissions in a row, which take more than a second, a host counts as dead.
const RETRANSMISSIONS: u32 = 3;

/// Ends such connections of a process that is told to exit, in the background, until it is gone. Where that fails, as before
/// Linux 5.6 and in most containers, the process is killed after the usual timeout.
pub(crate) fn disconnect(pid: u32) {
    let process = i32::try_from(pid).ok().and_then(Pid::from_raw).map(|pid| pidfd_open(pid, PidfdFlags::empty()));
    let Some(Ok(process)) = process else { return };
    std::thread::spawn(move || {
        while Path::new(&format!("/proc/{pid}")).exists() {
            std::thread::sleep(POLL);
            let _ = shut_down(pid, &process);
        }
    });
}

fn shut_down(pid: u32, process: &OwnedFd) -> io::Result<()> {
    let stuck = stuck_sockets(&Vec::from_iter(TcpConnection::all(pid)));
    let is_stuck = |link: PathBuf| link.read_link().is_ok_and(|socket| stuck.contains(&socket));
    let entries = std::fs::read_dir(format!("/proc/{pid}/fd"))?.flatten().filter(|entry| is_stuck(entry.path()));
    for number in entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok()) {
        let copy = pidfd_getfd(process, number, PidfdGetfdFlags::empty())?;
        // The process may have reused the number.
        if is_stuck(format!("/proc/self/fd/{}", copy.as_raw_fd()).into()) {
            TcpStream::from(copy).shutdown(Shutdown::Both)?;
        }
    }
    Ok(())
}

/// What descriptors link to, for the connections to dead hosts. Idle ones count too, because etcd
/// would repeat its request on each of them.
fn stuck_sockets(all: &[TcpConnection]) -> BTreeSet<PathBuf> {
    let dead: BTreeSet<_> =
        all.iter().filter(|socket| socket.retransmissions >= RETRANSMISSIONS).map(|socket| socket.remote).collect();
    all.iter()
        .filter(|socket| dead.contains(&socket.remote))
        .map(|socket| format!("socket:[{}]", socket.inode).into())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_connections_to_a_dead_peer_are_stuck_and_none_to_one_that_lost_a_packet() {
        let table = "sl local_address rem_address st tx_queue rx_queue tr tm->when retrnsmt uid timeout inode
            0: 0100007F:B834 0300007F:094C 02 00000001:00000000 01:0000001C 00000004 100 0 10 2
            1: 0100007F:BA90 0300007F:094C 01 00000000:00000000 02:0000065C 00000000 100 0 11 2
            2: 0100007F:BAC4 0300007F:094C 01 00000083:00000000 01:00000058 0000000A 100 0 12 3
            3: 0100007F:BAD2 0200007F:094C 01 0000007E:00000000 01:000000AB 00000001 100 0 13 3";
        let all = Vec::from_iter(table.lines().filter_map(TcpConnection::parse));
        assert_eq!(stuck_sockets(&all), BTreeSet::from(["socket:[11]", "socket:[12]"].map(PathBuf::from)));
    }
}
