//! Refusals, from facts that real hosts have returned. A test takes a recorded situation, varies the inventory or the command line, and
//! runs the modules that a playbook runs before its first change. `molecule/recordings` makes the recordings.

#![expect(clippy::unwrap_used, reason = "a helper that fails fails its test")]

/// Clusters that others have installed.
mod adoption;
/// Advice never goes in a circle.
mod advice;
/// Certificate authorities on the controller.
mod authorities;
/// Snapshots that are chosen by their time, and keys that are put back.
mod catalogue;
/// The configuration of etcd.
mod configuration;
/// Connections that fail, and client certificates.
mod connections;
/// Applications.
mod consumers;
/// Jobs, and differences from the inventory.
mod desired;
/// Data beside the data directories.
mod displaced;
/// Creating and joining clusters.
mod founding;
/// Full databases and full disks.
mod full_disks;
/// TLS and authentication that a cluster gets, or would lose.
mod hardening;
/// Snapshots of several clusters with one name.
mod histories;
/// Host names, and members without numbers.
mod host_names;
/// Other instances, and other problems of hosts.
mod hosts;
/// Tags and variables that a run would ignore.
mod input;
/// Mistakes in the inventory.
mod inventory;
/// kubeadm's static pods, and API servers beside other members.
mod kubernetes;
/// The last snapshot of a removed cluster.
mod last_snapshot;
/// Members that stay learners.
mod learners;
/// `etcd-maintain.yml` and `etcd-status.yml`.
mod maintain;
/// The data, names and versions of existing members.
mod members;
/// Hosts with other addresses.
mod moved;
/// Inventories as people type them.
mod notations;
/// Files of others, and the directories on the way.
mod paths;
/// The calls that each playbook makes.
mod playbooks;
/// Reads recordings.
mod recording;
/// `etcd-recover.yml`.
mod recover;
/// `etcd-rm.yml`.
mod remove;
/// Repairs of the members of another installer.
mod rescue;
/// `etcd-restore.yml`.
mod restore;
/// Root's password, if the inventory sets none; and what stays out of git.
mod root_password;
/// The inventory and the command line of a run.
mod run;
/// Members that each have a cluster of their own.
mod split;
/// The steps of `etcd.yml`.
mod steps;
mod timelines;
/// Disks, releases and certificates that would lose data, or let others in.
mod unsafe_choices;
/// `etcd-upgrade.yml`.
mod upgrade;
/// What fills a database.
mod usage;
/// Assertions on results.
mod verdict;
/// `etcd_zone`.
mod zones;

/// The hosts of all recordings.
const FIRST: &str = "192.0.2.11";
const SECOND: &str = "192.0.2.12";
const THIRD: &str = "192.0.2.13";
const HOSTS: [&str; 3] = [FIRST, SECOND, THIRD];
