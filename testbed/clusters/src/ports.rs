//! Free ports.

use std::mem::ManuallyDrop;
use std::net::TcpListener;
use std::ops::Range;
use std::os::linux::net::SocketAddrExt;
use std::os::unix::net::{SocketAddr, UnixListener};
use std::sync::atomic::{AtomicU16, Ordering};

/// Below Linux' range for outgoing connections, so the port of a stopped server remains free.
const RANGE: Range<u16> = 20_000..32_000;

/// A port that is reserved while this exists, among all tests of all processes.
pub(crate) struct Port {
    pub(crate) number: u16,
    // An abstract socket works as a lock: the kernel releases it with the process, and it leaves no file.
    _claim: UnixListener,
}

impl Port {
    /// Reserves a port on which nothing listens.
    pub(crate) fn claim() -> Self {
        static NEXT: AtomicU16 = AtomicU16::new(0);
        let size = RANGE.end - RANGE.start;
        // Processes start at different ports, only to save attempts.
        let offset = (std::process::id() % u32::from(size)) as u16;
        for _ in 0..size {
            let step = NEXT.fetch_add(1, Ordering::Relaxed) % size;
            let number = RANGE.start + ((u32::from(offset) * 97 + u32::from(step)) % u32::from(size)) as u16;
            let Some(claim) = claim(number) else { continue };
            if TcpListener::bind(("127.0.0.1", number)).is_ok() {
                return Self { number, _claim: claim };
            }
        }
        panic!("no port is free between {} and {}", RANGE.start, RANGE.end);
    }
}

/// A port for a server that the test starts itself, reserved until this process ends. A port that the kernel chooses could be
/// taken by an outgoing connection before the server binds it.
#[must_use]
pub fn free_port() -> u16 {
    ManuallyDrop::new(Port::claim()).number
}

fn claim(number: u16) -> Option<UnixListener> {
    let name = SocketAddr::from_abstract_name(format!("quorum-etcd-testbed-port-{number}")).ok()?;
    UnixListener::bind_addr(&name).ok()
}
