//! The steps that role `etcd` can take.

use serde::Serialize;

/// What a step does, in the order in which a run does it. The role has a file of tasks with each name.
#[derive(Clone, Copy, Debug, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(tag = "name", rename_all = "snake_case")]
pub(crate) enum Action {
    /// Ask the hosts for root's password, and plan again.
    AskPassword,
    /// Check whether the hosts of new members are ready for etcd.
    Preflight,
    /// Check that the CA key can be decrypted.
    DecryptCaKey,
    /// Remove the existing cluster.
    Clean,
    /// Stop and disable other instances of etcd.
    StopForeign,
    /// Query the clusters, also from members that are not in the run.
    Inspect,
    InspectOthers,
    InspectMonitors,
    /// Plan with the results, and carry that plan out.
    PlanAgain,
    /// Write a generated root password to its file on the controller.
    KeepPassword,
    /// Open the ports of members in their hosts' firewalls.
    OpenFirewall,
    /// Rename the data of a member that was removed from its cluster.
    RenameStaleData,
    /// Wait until applications know an endpoint that remains.
    KeepConsumers,
    /// Give applications their logins before these are required.
    PrepareConsumers,
    /// Change users, roles and permissions of a running cluster. It comes before any file, so a wrong password changes nothing.
    Authenticate,
    /// Write a new root password to members that the run does not configure.
    WritePassword,
    InstallPackages,
    InstallArchive,
    /// Copy the user's certificates to members, before their configuration names them.
    #[serde(rename = "copy_certificates")]
    CopyCertificatesFirst,
    /// Write all files, or only those that a tag names.
    Configure,
    WriteDirectories,
    /// The CA stays on the controller, and each key on its host.
    RequestCertificate,
    CreateCa,
    RenewCa,
    InstallCertificate,
    /// Copy the user's certificates to hosts that have only just got their directories.
    CopyCertificates,
    /// Require the peer name, once all certificates have it.
    RestrictPeers,
    /// Start without waiting: the first member of a new cluster, and then all others if there are more hosts than forks.
    StartFirst,
    StartAll,
    /// Start members, and wait until they serve.
    Start,
    /// Plan the restarts of members that run with older files, and carry them out.
    PlanRestarts,
    /// Wait until Patroni knows a second member.
    AwaitConsumers,
    /// At most one member of each cluster is in a wave.
    Restart {
        wave: usize,
    },
    /// Set up the users, and write the root password, of a cluster that this run has started.
    #[serde(rename = "authenticate")]
    AuthenticateStarted,
    #[serde(rename = "write_password")]
    WritePasswordStarted,
    /// Change the peer URL of the only member, or of one that has got TLS.
    MoveMember,
    /// Disarm `NOSPACE`.
    Disarm,
    /// Report a change that check mode cannot try, because it needs the new configuration.
    Predict,
    Join {
        wave: usize,
    },
    /// Install, update and remove scheduled jobs.
    ApplyJobs,
    /// List new members in the files of members that are not in the run.
    UpdateOthers,
    /// Remove the rules for former members and ports, once no member uses them.
    PruneFirewall,
    /// Write scrape targets, and keep the certificates of monitoring servers valid.
    Register,
    RefreshConsumers,
    /// Take the rotation of the CA one step further.
    RotateCa,
    /// Read the inventory, inspect and plan again.
    NextRound,
}
