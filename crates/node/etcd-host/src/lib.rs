//! The member of this host: its facts, its releases and files, and the supervisor that starts it.
//!
//! It decides nothing for a cluster.

/// Who can pass or change the directories on the way to a path.
pub mod access;
/// The executable of etcd that a member runs.
pub mod executable;
/// The facts of a host.
pub mod facts;
/// The programs that fapolicyd denies.
pub mod fapolicyd;
/// firewalld and ufw.
pub mod firewall;
/// The settings of any running etcd, and the connection to it.
pub mod instance;
/// kubeadm's static pods.
pub mod kubernetes;
/// The mark on the files of the collection.
pub mod mark;
/// The mask of a package's unit.
pub mod mask;
/// The record of a host's member.
pub mod own;
/// What a package upgrade must leave alone, and what keeps a host from rebooting.
pub mod patching;
/// The releases of etcd.
pub mod release;
/// Changes that a restart would apply.
pub mod running;
/// Diagnosis of members that do not start.
pub mod startup;
/// What starts and stops a member: a unit of systemd, or a static pod.
pub mod supervisor;
/// Keeps repairs of the autopilot and tasks apart.
pub mod tasks;
/// The file of the member's unit.
pub mod unit_file;
