//! The values of `etcd_force`. The variable accepts them, and the manual lists them, from this one table.

use serde::{Deserialize, Serialize};

macro_rules! forces {
    ($($name:ident = $word:literal, $permits:literal, $risks:literal;)*) => {
        /// Overrides one kind of refusal.
        #[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
        #[display("{}", self.word())]
        pub enum Force {
            $(#[doc = $permits] #[serde(rename = $word)] $name,)*
        }

        impl Force {
            /// All values.
            pub const ALL: &[Self] = &[$(Self::$name,)*];
            /// All words that `etcd_force` accepts.
            pub const WORDS: &[&str] = &[$($word,)*];

            /// Its name in `etcd_force`.
            #[must_use]
            pub const fn word(self) -> &'static str {
                match self { $(Self::$name => $word,)* }
            }

            /// What it permits, and what that risks, in Markdown.
            #[must_use]
            pub const fn effect(self) -> (&'static str, &'static str) {
                match self { $(Self::$name => ($permits, $risks),)* }
            }
        }
    };
}

forces! {
    Restart = "restart",
        "a restart or reboot while another voter is down or may need the member, or while the API server of another node is not ready; defragmenting the only voter",
        "the cluster may not serve meanwhile";
    Resume = "resume",
        "going on with a [reboot](../guides/reboots.md#if-the-run-stops) that another controller or user has begun",
        "if that run goes on, its host reboots in the middle of its tasks";
    SecondInstance = "second_instance",
        "a reboot that neither checks the cluster of a [second instance](../guides/reboots.md#a-second-etcd-on-the-hosts) nor waits for it",
        "that cluster may not serve meanwhile";
    ForeignCa = "foreign_ca",
        "replacing certificates of another authority, if all members are down or those that serve reject them",
        "clients of the old authority are locked out";
    NewCa = "new_ca",
        "a new authority after the [old one is lost](../guides/certificates.md#the-ca-is-lost); run it twice",
        "members restart one by one, and clients have to trust the new one";
    RenewCa = "renew_ca",
        "the [renewal of an authority](../guides/certificates.md#the-ca-expires) that has expired, or expires within 90 days",
        "its key stays in use; members restart, and clients need the new `ca.crt`";
    Remove = "remove",
        "removing or replacing a member while another voter is down",
        "one more failure may cost the quorum";
    InUse = "in_use",
        "stopping, removing or restoring a cluster that clients use; taking away the last endpoint that a running Patroni knows; enabling authentication, or rotating the CA, although clients would be locked out",
        "they fail, or lose what they wrote";
    Unreachable = "unreachable",
        "stopping or removing a cluster, or `etcd_recover_from`, without an unreachable host; removing members while a host of an application is down; a restore while that of an API server is",
        "the host may still serve, have newer data, or form a second cluster; the application may know no member";
    Replace = "replace",
        "replacing a member that does not start and reports no damaged data; `etcd_recover_from` although other members have data for a quorum, or damaged data",
        "data that may be good is renamed, and no longer used";
    Damaged = "damaged",
        "`etcd_recover_from` although damaged data may be newer",
        "the newer writes are lost";
    Salvage = "salvage",
        "restoring a [salvage](../reference/salvage.md) that is not complete; with `etcd_snapshot`, a salvage that may start from that snapshot",
        "writes may be missing; with a partial one, deleted keys or users may be back";
    Restore = "restore",
        "another snapshot or other hosts after an [interrupted restore](../guides/restore.md#after-an-interruption)",
        "the first restore is abandoned";
    OtherCluster = "other_cluster",
        "restoring a snapshot of another cluster, or putting keys back from one",
        "its keys, users and passwords replace yours";
    Unhashed = "unhashed",
        "restoring a copy of a member's `member/snap/db`",
        "only its structure can be verified";
    Encryption = "encryption",
        "restoring objects of Kubernetes for which an API server [has no key](../guides/kubernetes.md#what-to-save-besides-etcd)",
        "it cannot read them, and may not become ready";
    Bootstrap = "bootstrap",
        "creating a new cluster on hosts that were members and have no data",
        "it is empty, and the data may be on missing disks";
    Foreign = "foreign",
        "stopping and disabling another etcd instance that has no keys",
        "its unit, configuration and certificate may be overwritten";
    Overwrite = "overwrite",
        "replacing [units, files and links of others](files.md#files-of-others); a copy of each is kept",
        "what they did is no longer done";
    Release = "release",
        "a release that is known to fail, or that an application cannot use; never one that could lose data",
        "the upgrade or the application may fail";
    Outage = "outage",
        "upgrading all members together, as [from 3.4](../guides/upgrades.md#from-etcd-34)",
        "the cluster is down meanwhile, and nothing is put back after a failure";
    Learner = "learner",
        "upgrading a cluster that has a learner",
        "etcd does not support that";
    Downgrade = "downgrade",
        "[going back](../guides/upgrades.md#going-back) to an older version",
        "members store data in an older format";
    V2Store = "v2_store",
        "deleting the [keys of the v2 store](../guides/upgrades.md#content-of-the-v2-store) for etcd 3.6",
        "only a copy beside the data directory remains";
    Compact = "compact",
        "compacting a cluster of Kubernetes",
        "watches of its API server may have to start again";
    RootPassword = "root_password",
        "a recovery while no member accepts `etcd_root_password`",
        "it becomes root's password, and clients with the old one fail";
    Weaken = "weaken", "`etcd_plain_clients` for members that so far serve only TLS; a new member that is more open than the others", "clients may need no certificate, and keys and passwords may be readable on the network";
    Settings = "settings", "a [takeover](../guides/adoption.md#take-it-over) that changes or drops settings of etcd", "members behave differently than before";
}

impl Force {
    /// The value with this name.
    #[must_use]
    pub fn named(word: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|force| force.word() == word)
    }
}
