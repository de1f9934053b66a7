//! Real etcd servers on loopback, for tests.
//!
//! ```no_run
//! use etcd_testbed::{Cluster, Options, Version};
//!
//! let cluster = Cluster::start(Version::Debian, 3, Options::tls());
//! cluster.etcdctl(&["put", "key", "value"]);
//! cluster.member(1).kill();
//! ```
//!
//! A cluster ends when it is dropped, even if the test panics, and its servers end with the test's process in any case.
//! All problems cause a panic with the servers' log, because this crate only serves tests.

#![expect(clippy::expect_used, reason = "a test that cannot have its servers is to fail, with the reason")]

/// Debian's Alertmanager.
mod alertmanager;
/// An API server of Kubernetes.
mod api_server;
/// Clusters of several members.
mod cluster;
/// One member: its process and its files.
mod member;
/// Root and programs that tests need.
mod needs;
/// Certificates, valid and invalid ones.
mod pki;
/// Ports that no other test uses.
mod ports;
/// Processes that end with this one.
mod process;
/// A webhook.
mod receiver;
/// Object stores.
mod store;
/// Small file systems.
mod tmpfs;
/// The versions, and the paths of their executables.
mod version;
/// Writes to a cluster during a change.
mod writes;

pub use alertmanager::Alertmanager;
pub use api_server::ApiServer;
pub use cluster::{Cluster, Options};
pub use member::Member;
pub use needs::{program, require_root};
pub use pki::{CertFiles, Leaf, Pki};
pub use ports::free_port;
pub use receiver::{Received, Receiver};
pub use store::Store;
pub use tmpfs::Tmpfs;
pub use version::Version;

use std::time::{Duration, Instant};

/// The time limit of all conditions; long, for busy machines.
pub const PATIENCE: Duration = Duration::from_secs(60);

/// Waits until the condition holds.
///
/// # Panics
///
/// When it does not within [`PATIENCE`]; `what` goes into the message.
pub fn wait_for(what: &str, mut condition: impl FnMut() -> bool) {
    let start = Instant::now();
    loop {
        let check = Instant::now();
        if condition() {
            return;
        }
        assert!(start.elapsed() < PATIENCE, "waited {} s in vain for: {what}", PATIENCE.as_secs());

        // Reading a member's metrics takes about 10 ms of a processor, and etcdctl 30. So a costly check gets a longer pause.
        std::thread::sleep((check.elapsed() * 8).clamp(Duration::from_millis(20), Duration::from_millis(150)));
    }
}
