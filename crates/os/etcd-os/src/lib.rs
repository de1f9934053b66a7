//! Files, processes, mounts, systemd and waiting.
//!
//! Nothing here knows etcd: not its files, its flags or its unit.

/// Labels and ACLs.
pub mod attributes;
/// Programs that run as services.
pub mod daemons;
/// Orders runs that add files to one directory.
pub mod directory_lock;
/// Metrics in the format of Prometheus.
pub mod exposition;
/// Atomic writes, owners and modes.
pub mod files;
/// The log of requests, commands and decisions.
pub mod log;
/// Mount points.
pub mod mounts;
/// Syncs a large file while it is written.
pub mod paced;
/// A large file under a temporary name.
pub mod part;
/// Running processes.
pub mod process;
/// Executables on the host.
pub mod programs;
/// How far long work has come.
pub mod progress;
/// Why a host needs a reboot.
pub mod reboot_needs;
/// Removes temporary files when a signal ends the process.
pub mod signals;
/// TCP listeners and connections.
pub mod sockets;
/// systemd, through systemctl.
pub mod systemd;
/// Temporary files, and those left by killed runs.
pub mod temporary;
#[cfg(test)]
mod tests;
/// Repeats a question until its answer is final, or the time is over.
pub mod wait;
