//! A host and its member: files, data directories, mounts, processes and systemd.

/// Who can pass or change the directories on the way to a path.
pub mod access;
/// Labels and ACLs.
pub mod attributes;
/// Scratch etcd servers.
pub mod beside;
/// Other programs that run as services.
pub mod daemons;
/// The identity and the log of a data directory.
pub mod datadir;
/// Orders runs that add snapshots to one directory.
pub mod directory_lock;
/// Directories for large files.
pub mod disk;
/// The etcdutl that belongs to an etcd.
pub mod etcdutl;
/// Metrics in the format of Prometheus.
pub mod exposition;
/// The facts of a host.
pub mod facts;
/// The programs that fapolicyd denies.
pub mod fapolicyd;
/// Atomic writes, owners and modes.
pub mod files;
/// firewalld and ufw.
pub mod firewall;
/// The rules that keep secrets out of git.
pub mod git;
/// The settings of any running etcd, and the connection to it.
pub mod instance;
/// kubeadm's static pods.
pub mod kubernetes;
/// The mark on the files of the collection.
pub mod mark;
/// The mask of a package's unit.
pub mod mask;
/// Mount points.
pub mod mounts;
/// The record of a host's member.
pub mod own;
/// Syncs a large file while it is written.
pub mod paced;
/// A large file under a temporary name.
pub mod part;
/// What a package upgrade must leave alone, and whether it needs a reboot.
pub mod patching;
/// Running processes.
pub mod process;
/// Executables on the host.
pub mod programs;
/// How far long work has come.
pub mod progress;
/// The releases of etcd.
pub mod release;
/// Changes that a restart would apply.
pub mod running;
/// The directories of scratch servers.
pub mod scratch;
/// Removes temporary files when a signal ends the process.
pub mod signals;
/// Free space.
pub mod space;
/// Diagnosis of members that do not start.
pub mod startup;
/// Removing and renaming a member's data.
pub mod storage;
/// systemd, through systemctl.
pub mod systemd;
/// Temporary files, and those left by killed runs.
pub mod temporary;
/// The file of the member's unit.
pub mod unit_file;
